// The recorded incidents, and one of them as steps and as a drawing.
import { byId, facts, make, note, show, table, troubled } from './dom.js';
import { drawLanes } from './lanes.js';
import { clock, duration, list } from './units.js';

/** An older incident is folded when the page is opened. */
const RECENT_MS = 600000;
const BARS = { controller: 'rules', down: 'dead', returning: 'serves' };

/** The incidents stay as they were last read while ZooKeeper is unreachable. */
let incidents = null, newest = null, chosen = null, shownDrawing = '';

const kind = incident => incident.kind.replace('-', ' ');

function drawingOf({ began, steps, lanes }) {
  const to = Math.max(200, (steps.at(-1).at - began) * 1.25);
  return { from: -to / 20, to, marks: steps.map(step => step.at - began), lanes: lanes.map(({ node, spans }) =>
    ({ name: `node ${node}`, bars: spans.map(span => ({ from: span.fromMs, to: span.toMs ?? to, kind: BARS[span.state] })) })) };
}

function opener({ number }) {
  const onclick = () => { chosen = number; byId('failover').open = true; };
  return make('button', { type: 'button', class: 'link', onclick }, `Incident ${number}`);
}

export function showFailover(cluster) {
  incidents = cluster.incidents ?? incidents;
  show('incidents', incidents === null ? note('Not known.') : table(incidents, [['incident', opener], ['began', each => clock(each.began), 'bare'],
    ['kind', kind, 'bare'], ['nodes', each => list(each.nodes)],
    ['lasted', each => each.ended === null ? troubled('not over') : duration(each.ended - each.began), 'n'],
    ['why', each => each.summary, 'text bare']], { key: each => each.number }) || note('None is recorded. Only Regent’s controller records them.'));

  const section = byId('failover'), incident = incidents?.find(each => each.number === chosen) ?? incidents?.[0];
  section.hidden = incident === undefined;
  if (section.hidden) return;
  if (chosen === null && incident.number !== newest) section.open = cluster.at - incident.steps.at(-1).at < RECENT_MS;
  newest = incidents[0].number;
  show('failover-title', `Incident ${incident.number}: ${kind(incident)}, at ${clock(incident.began)}`);
  show('failover-facts', facts(incident.facts));
  show('steps', table(incident.steps, [['after', step => duration(step.at - incident.began), 'n'], ['step', step => step.text, 'text bare']]));
  const drawing = drawingOf(incident), text = JSON.stringify([drawing, section.clientWidth, section.open]);
  if (text !== shownDrawing) drawLanes(byId('lanes'), drawing);
  shownDrawing = text;
}
