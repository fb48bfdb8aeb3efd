// Polls /cluster and renders it. Data from the cluster is always set as text, never as markup.
'use strict';

const INTERVAL_MS = 250;
const TIMEOUT_MS = 2000;
const PAGE = 50;
/** Steps that are further apart belong to separate failovers. */
const SAME_FAILOVER_MS = 15000;

const byId = id => document.getElementById(id);
let offset = 0;
let lastResponseMs = Date.now();

/** Makes an element. Strings among the children become texts. */
function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else element.setAttribute(name, value);
  }
  element.append(...children.map(child => child instanceof Node ? child : String(child)));
  return element;
}

const row = (...cells) => make('tr', {}, ...cells.map(cell => cell instanceof HTMLTableCellElement ? cell : make('td', {}, cell)));
const cell = (kind, content) => make('td', { class: kind }, content);
const time = ms => new Date(ms).toLocaleTimeString('en-GB') + '.' + String(ms % 1000).padStart(3, '0');
const count = (number, noun) => `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
const list = ids => ids.length === 0 ? 'none' : ids.join(', ');
const leader = id => id === null ? 'none' : id;

const shown = new Map();

/** Replaces the content of an element where its data changed, and keeps the focus. */
function show(id, data, render) {
  const text = JSON.stringify(data);
  if (shown.get(id) === text) return;
  shown.set(id, text);
  const focused = document.activeElement?.dataset?.key;
  byId(id).replaceChildren(...render(data));
  if (focused) [...byId(id).querySelectorAll('[data-key]')].find(each => each.dataset.key === focused)?.focus();
}

/** A partition's name, which opens its history. */
function historyLink(topic, partition) {
  const name = `${topic}-${partition}`;
  return make('button', { type: 'button', class: 'link', 'data-key': name, onclick: () => showHistory(topic, partition) }, name);
}

function what(change) {
  if (change.after === null) return 'deleted';
  const before = change.before ?? { leader: null, isr: [] };
  const parts = [];
  if (before.leader !== change.after.leader) parts.push(`leader ${leader(before.leader)} → ${leader(change.after.leader)}`);
  if (String(before.isr) !== String(change.after.isr)) parts.push(`in sync ${list(before.isr)} → ${list(change.after.isr)}`);
  return parts.join('; ') || 'replicas changed';
}

async function showHistory(topic, partition) {
  const response = await fetch(`/cluster/partition?${new URLSearchParams({ topic, partition })}`);
  if (!response.ok) return;
  const story = await response.json();
  byId('story-title').textContent = `${topic}-${partition}`;
  byId('story-now').textContent = story.replicas === undefined ? 'This partition no longer exists.'
    : `Leader ${leader(story.leader)}, preferred ${story.preferredLeader}, in sync ${list(story.isr)} of ${list(story.replicas)}, leader epoch ${story.leaderEpoch}.`;
  byId('story-changes').replaceChildren(...story.changes.map(change => row(time(change.at), what(change), change.reason)));
  byId('story').showModal();
}

function showVerdict(cluster) {
  const { controller, partitions, brokers } = cluster;
  const operations = operationsHeadline(cluster).map(sentence => ' ' + sentence);
  const down = brokers.filter(broker => !broker.live);
  const rules = controller === null ? 'No controller is known.' : `Broker ${controller.id} is the controller.`;
  const trouble = partitions.leaderless > 0 ? `${count(partitions.leaderless, 'partition')} without a leader.`
    : partitions.underReplicated > 0 ? `${count(partitions.underReplicated, 'partition')} under-replicated.` : '';
  show('verdict', [rules, trouble, partitions.total, operations], () => [rules + ' ', trouble ? make('b', {}, trouble)
    : partitions.total === 0 ? 'There are no partitions yet.' : 'All partitions are healthy.', ...operations]);
  const facts = [`${brokers.length - down.length} of ${count(brokers.length, 'broker')} live`, count(partitions.total, 'partition')];
  if (controller?.since !== undefined) facts.push(`controller epoch ${controller.epoch}, since ${new Date(controller.since).toLocaleString('en-GB')}`);
  show('facts', facts, () => facts.map(fact => make('span', {}, fact)));
}

/** Why this node stands back from being the controller, and what it could not check. */
function showFindings({ findings }) {
  show('findings', findings, () => findings.map(each => make('p', { class: each.level === 'error' ? 'alarm' : 'soft' }, `${each.message} ${each.remedy}`)));
}

function showBrokers({ brokers, controller }) {
  show('brokers', [brokers, controller?.id], () => brokers.map(broker => {
    const rules = broker.live && broker.id === controller?.id;
    return make('li', { class: `card ${!broker.live ? 'is-down' : rules ? 'is-controller' : ''}`, 'data-broker': broker.id },
      make('strong', {}, `Broker ${broker.id}`),
      rules ? make('span', { class: 'badge is-controller' }, 'controller') : '',
      broker.live ? '' : make('span', { class: 'badge' }, 'down'),
      broker.maintenance ? make('span', { class: 'badge is-troubled' }, 'maintenance') : '',
      broker.drained ? make('span', { class: 'badge is-troubled' }, 'drained') : '',
      make('div', { class: 'soft' }, broker.address ?? 'address unknown'),
      make('div', {}, `leads ${broker.leads.toLocaleString('en')}, stores ${broker.stores.toLocaleString('en')}`));
  }));
}

const CONDITIONS = { 'leaderless': 'no leader', 'under-replicated': 'under-replicated', 'in-sync': 'healthy' };

function showPartitions({ partitions }) {
  show('rows', partitions.rows, rows => rows.map(each => row(
    historyLink(each.topic, each.partition),
    cell(each.condition === 'in-sync' ? 'in-order' : 'troubled', CONDITIONS[each.condition]),
    each.leader === null || each.leader === each.preferredLeader ? leader(each.leader) : `${each.leader} (preferred ${each.preferredLeader})`,
    list(each.isr),
    cell('wide', list(each.replicas)))));
  const last = partitions.offset + partitions.rows.length;
  const range = partitions.matching === 0 ? 'none' : `${(partitions.offset + 1).toLocaleString('en')} to ${last.toLocaleString('en')} of ${partitions.matching.toLocaleString('en')}`;
  show('range', range, () => [range]);
  byId('back').disabled = partitions.offset === 0;
  byId('on').disabled = last >= partitions.matching;
  if (partitions.offset >= partitions.matching && offset > 0) offset = 0;
}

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

function showFailover(cluster) {
  const story = lastFailover(cluster);
  byId('failover').hidden = story === null;
  if (story === null) return;
  show('steps', story.steps, steps => steps.map(step => row(cell('n', duration(step.at - story.start)), step.text)));
  const drawing = lanesOf(story);
  const text = JSON.stringify([drawing, byId('failover').clientWidth]);
  if (shown.get('lanes') !== text) {
    shown.set('lanes', text);
    drawLanes(byId('lanes'), drawing);
  }
}

function showReassignments(cluster) {
  const reassignments = notPlanned(cluster);
  byId('moving').hidden = reassignments.length === 0;
  show('reassignments', reassignments, all => all.map(each => {
    const whole = each.bytesDone + each.bytesToDo;
    return row(historyLink(each.topic, each.partition), list(each.adding), bar(each.bytesDone, whole, `${bytes(each.bytesDone)} of ${bytes(whole)}`));
  }));
}

function showTransactions({ transactions: { at, open, late, latePartitions, rows } }) {
  const facts = [`${open.toLocaleString('en')} open at this coordinator, ${late.toLocaleString('en')} late`,
    `${count(latePartitions, 'partition')} of this broker with a late transaction`];
  show('open-count', facts, () => facts.map(fact => make('span', {}, fact)));
  byId('late').hidden = late + latePartitions === 0;
  show('late', byId('late').hidden, hidden => hidden ? [] : ['A transaction is late: read_committed consumers are blocked by it. See Transactions below.']);
  byId('open').hidden = rows.length === 0;
  show('transactions', [at, rows], () => rows.map(each => row(each.id, cell('wide', each.state), cell('n wide', each.partitions),
    cell(each.late ? 'n troubled' : 'n', duration(at - each.since) + (each.late ? ', late' : '')), cell('n', duration(each.timeoutMs)))));
}

function showChanges({ changes }) {
  show('changes', changes, all => all.slice(0, 20).map(change =>
    row(time(change.at), historyLink(change.topic, change.partition), what(change), cell('wide', change.reason))));
}

function showTerms({ terms }) {
  show('terms', terms, all => all.map(term => row(cell('n', term.epoch), `broker ${term.controller}`, new Date(term.since).toLocaleString('en-GB'),
    Object.entries(term.stagesMs).map(([stage, ms]) => `${stage} ${ms} ms`).join(', ') || 'see that broker’s page')));
}

async function refresh() {
  const wanted = new URLSearchParams({ limit: PAGE, offset, filter: byId('filter').value, troubled: byId('troubled').checked });
  const response = await fetch(`/cluster?${wanted}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(await response.text());
  const cluster = await response.json();
  document.title = `Regent ${cluster.clusterId}`;
  byId('title').textContent = `Cluster ${cluster.clusterId}, seen by broker ${cluster.broker}`;
  for (const part of [showFindings, showVerdict, showBrokers, showHealing, showPlan, showFailover, showReassignments, showPartitions, showTransactions, showChanges, showTerms]) part(cluster);
  lastResponseMs = Date.now();
}

async function poll() {
  if (!document.hidden) {
    try {
      await refresh();
      byId('silent').hidden = true;
    } catch (failure) {
      const text = `This broker has not responded since ${new Date(lastResponseMs).toLocaleTimeString('en-GB')}. The data below may be out of date; try another broker’s page.`;
      if (byId('silent').hidden) byId('silent').textContent = text;
      byId('silent').hidden = false;
    }
  }
  setTimeout(poll, INTERVAL_MS);
}

const again = () => { offset = 0; };
byId('filter').addEventListener('input', again);
byId('troubled').addEventListener('change', again);
byId('back').addEventListener('click', () => { offset = Math.max(0, offset - PAGE); });
byId('on').addEventListener('click', () => { offset += PAGE; });
poll();
