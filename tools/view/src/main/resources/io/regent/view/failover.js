// The last failover, as steps and as a drawing.
import { byId, show, table } from './dom.js';
import { drawLanes } from './lanes.js';
import { clock, count, duration } from './units.js';

/** Steps that are further apart belong to separate failovers. */
const SAME_FAILOVER_MS = 15000;
/** An older failover is folded when the page is opened. */
const RECENT_MS = 600000;

let shownStart = null, shownDrawing = '';

/** The latest failure and the steps that followed, on the clock of the responding broker; null if there was none. */
function lastFailover({ moments, deaths, at }) {
  const isWorse = index => index > 0 && (moments[index].controller !== moments[index - 1].controller && moments[index - 1].controller !== null
    || moments[index - 1].live.some(id => !moments[index].live.includes(id)));
  let first = moments.length - 1;
  while (first > 0 && !isWorse(first)) first--;
  const death = deaths.at(-1);
  // A busy broker may notice a death only after the controller has announced all that follows from it.
  const hasLeft = id => moments.some(moment => moment.live.includes(id)) && !moments.at(-1).live.includes(id);
  const newDeath = death && death.at > (moments.at(-1)?.at ?? 0) && !hasLeft(death.node);
  if (first <= 0 && !newDeath) return null;
  if (!newDeath) for (let index = first - 1; index > 0 && moments[first].at - moments[index].at < SAME_FAILOVER_MS; index--) if (isWorse(index)) first = index;
  const begun = newDeath ? death.at : moments[first].at;
  const victims = deaths.filter(each => each.at <= begun && begun - each.at < SAME_FAILOVER_MS || each.at > begun);
  const start = Math.min(begun, ...victims.map(each => each.at));
  const before = newDeath ? moments.at(-1) : moments[first - 1];
  const after = newDeath ? [] : moments.slice(first);
  const steps = victims.map(each => ({ at: each.at, text: `broker ${each.node} is declared dead: ${each.evidence}` }));
  let last = before;
  for (const moment of after) {
    if (moment.controller !== last.controller) steps.push({ at: moment.at, text: `broker ${moment.controller} is the controller` });
    for (const id of last.live) if (!moment.live.includes(id) && !victims.some(each => each.node === id)) steps.push({ at: moment.at, text: `broker ${id} is down` });
    for (const id of moment.live) if (!last.live.includes(id)) steps.push({ at: moment.at, text: `broker ${id} is back` });
    if (moment.leaderless > 0 && last.leaderless === 0) steps.push({ at: moment.at, text: `${count(moment.leaderless, 'partition')} need${moment.leaderless === 1 ? 's' : ''} a new leader` });
    if (moment.leaderless === 0 && (last.leaderless > 0 || last === before)) steps.push({ at: moment.at, text: 'all partitions have a leader' });
    if (moment.underReplicated === 0 && last.underReplicated > 0) steps.push({ at: moment.at, text: 'all replicas are in sync again' });
    last = moment;
  }
  steps.sort((one, other) => one.at - other.at);
  const led = after.find(moment => moment.leaderless === 0)?.at;
  return { start, before, after, victims, steps, led, now: at };
}

function lanesOf(story) {
  const { start, before, after, victims, led, now } = story;
  const settled = led ?? now;
  const to = Math.max(200, (settled - start) * 1.6), from = -to / 8;
  const states = [{ ...before, at: start + from }, ...after].map((moment, index, all) =>
    ({ ...moment, from: moment.at - start, to: (all[index + 1]?.at ?? Infinity) - start }));
  const inView = bar => bar.from < to && bar.to > from;
  const deathOf = id => (victims.find(each => each.node === id)?.at ?? Infinity) - start;
  const controller = states.map(state => ({
    from: state.from, to: state.controller === before.controller ? Math.min(state.to, deathOf(state.controller)) : state.to,
    kind: 'rules', text: `broker ${state.controller}` }));
  const ids = [...new Set(states.flatMap(state => state.live))].sort((one, other) => one - other);
  return { from, to, marks: story.steps.map(step => step.at - start).filter(ms => ms < to), lanes: [
    { name: 'controller', bars: merged(controller).filter(inView) },
    ...ids.map(id => ({ name: `broker ${id}`, bars: merged(states.flatMap((state, index) => {
      const kind = state.live.includes(id) ? 'serves' : 'dead';
      // Until the next announcement, a broker that has just died still counts as live.
      const died = index === 0 ? Math.min(state.to, deathOf(id)) : state.to;
      return [{ from: state.from, to: died, kind }, { from: died, to: state.to, kind: 'dead' }].filter(bar => bar.from < bar.to);
    })).filter(inView) })),
    { name: 'leaderless', bars: [{ from: 0, to: settled - start, kind: 'waits' }] }] };
}

/** Joins bars that follow each other and look the same. */
function merged(bars) {
  const joined = [];
  for (const bar of bars) {
    const last = joined.at(-1);
    if (last && last.kind === bar.kind && last.text === bar.text && last.to === bar.from) last.to = bar.to;
    else joined.push({ ...bar });
  }
  return joined;
}

export function showFailover(cluster) {
  const story = lastFailover(cluster), section = byId('failover');
  section.hidden = story === null;
  if (story === null) return;
  if (story.start !== shownStart) section.open = cluster.at - story.start < RECENT_MS;
  shownStart = story.start;
  show('failover-title', `Last failover, at ${clock(story.start)}`);
  show('steps', table(story.steps, [['after', step => duration(step.at - story.start), 'n'], ['step', step => step.text, 'text bare']]));
  const drawing = lanesOf(story), text = JSON.stringify([drawing, section.clientWidth, section.open]);
  if (text !== shownDrawing) drawLanes(byId('lanes'), drawing);
  shownDrawing = text;
}
