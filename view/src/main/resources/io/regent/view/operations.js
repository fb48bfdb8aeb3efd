// Renders the plan and healing for live.js. Data from the cluster is always set as text, never as markup.
'use strict';

/** The table of reassignments is a few seconds older than the plan, and may still list a move that has ended. */
const PLANNED_MEMORY_MS = 8000;
/** When each move of the plan was last seen running, by partition. */
const planned = new Map();

const PLAN_STATES = {
  'running': 'is running', 'paused': 'is paused', 'cancelling': 'is being cancelled', 'finished': 'has finished',
  'cancelled': 'was cancelled', 'waiting-for-controller': 'waits for a Regent controller' };

/** In powers of 1000, as the commands print them. */
function bytes(number) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];
  let unit = 0;
  for (; number >= 999.5 && unit < units.length - 1; unit++) number /= 1000;
  return `${number.toLocaleString('en', { maximumSignificantDigits: 3 })} ${units[unit]}`;
}

function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000)), minutes = Math.round(seconds / 60), hours = Math.floor(minutes / 60);
  return seconds < 120 ? `${seconds} s` : minutes < 120 ? `${minutes} min`
    : hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

const brokersText = ids => `broker${ids.length === 1 ? '' : 's'} ${list(ids)}`;
const hasEnded = plan => plan.state === 'finished' || plan.state === 'cancelled';
const hasPlan = plan => plan !== null && plan.state !== 'none';
const spans = texts => texts.map(text => make('span', {}, text));
const bar = (done, total, text) => make('div', {}, make('progress', { max: total || 1, value: done, 'aria-label': text }), text);

/** The reassignments that other tools have started. */
function notPlanned({ reassignments, plan, at }) {
  const key = move => `${move.topic}-${move.partition}`;
  for (const move of plan?.running ?? []) planned.set(key(move), at);
  for (const [name, seen] of planned) if (at - seen > PLANNED_MEMORY_MS) planned.delete(name);
  return reassignments.filter(each => !planned.has(key(each)));
}

/** Sentences for the headline. */
function operationsHeadline({ brokers, plan }) {
  const marked = (mark, text) => {
    const ids = brokers.filter(broker => broker[mark]).map(broker => broker.id);
    return ids.length === 0 ? [] : [`${ids.length === 1 ? `Broker ${ids[0]} is` : `Brokers ${list(ids)} are`} ${text}.`];
  };
  return [...marked('maintenance', 'in maintenance'), ...marked('drained', 'drained'),
    ...hasPlan(plan) && !hasEnded(plan) ? [`A plan ${PLAN_STATES[plan.state]}.`] : []];
}

function planFacts(plan) {
  const { total, done, running, pending, skipped } = plan.moves;
  const facts = [`${done.toLocaleString('en')} of ${count(total, 'move')} done`];
  for (const [number, text] of [[running, 'running'], [pending, hasEnded(plan) ? 'not made' : 'waiting'], [skipped, 'skipped']]) {
    if (number > 0) facts.push(`${number.toLocaleString('en')} ${text}`);
  }
  if (hasEnded(plan)) return facts;
  if (plan.state !== 'waiting-for-controller') facts.push(`${bytes(plan.bytesPerSecond)}/s in total`);
  facts.push(plan.limitBytesPerSecond === null ? 'no limit' : `limit ${bytes(plan.limitBytesPerSecond)}/s for each broker`);
  if (plan.secondsLeft !== null) facts.push(`about ${span(plan.secondsLeft * 1000)} left`);
  return facts;
}

function showPlan({ plan, unreadable }) {
  show('unreadable', unreadable, all => all.map(text => make('p', { class: 'alarm' }, text)));
  byId('plan').hidden = !hasPlan(plan);
  if (!hasPlan(plan)) return;
  const purpose = plan.emptied.length === 0 ? '' : `, which ${plan.origin === 'healing' ? 'heals' : 'empties'} ${brokersText(plan.emptied)},`;
  show('plan-state', `Plan ${plan.id}${purpose} ${PLAN_STATES[plan.state]}.`, text => [text]);
  const share = plan.bytesTotal > 0 ? [plan.bytesDone, plan.bytesTotal, `${bytes(plan.bytesDone)} of ${bytes(plan.bytesTotal)}`]
    : [plan.moves.done + plan.moves.skipped, plan.moves.total, ''];
  show('plan-progress', share, () => [bar(...share)]);
  show('plan-facts', planFacts(plan), spans);
  const notes = plan.state !== 'waiting-for-controller' ? plan.notes
    : ['There is no controller, or it is Apache Kafka’s. The plan continues when a Regent node is the controller.', ...plan.notes];
  show('plan-notes', notes, () => notes.map(note => make('p', { class: 'troubled' }, note)));
  showRows('plan-running', plan.running, move => row(historyLink(move.topic, move.partition),
    cell('wide', `${list(move.from)} → ${list(move.to)}`), leader(move.source),
    make('div', {}, bar(move.bytesDone, move.bytesTotal, `${bytes(move.bytesDone)} of ${bytes(move.bytesTotal)}`),
      make('div', { class: 'troubled' }, move.obstacle ?? ''))));
  showRows('plan-waiting', plan.waiting, each => row(cell('n', each.moves.toLocaleString('en')), each.reason, historyLink(each.topic, each.partition)));
  showRows('plan-skipped', plan.skipped, each => row(historyLink(each.topic, each.partition), each.reason));
}

/** Fills the body of a table, and hides the table while it has no rows. */
function showRows(id, entries, render) {
  byId(id).parentElement.hidden = entries.length === 0;
  show(id, entries, all => all.map(render));
}

function estimateText({ enabled, dead, estimate }) {
  if (estimate === null) return '';
  if (estimate.partitions === 0) return `No replica of ${brokersText(estimate.brokers)} can be created elsewhere.`;
  const verb = dead.some(broker => broker.state === 'healing') ? 'creates' : enabled ? 'will create' : 'would create';
  return `For ${brokersText(estimate.brokers)} it ${verb} ${count(estimate.copies, 'replica')} of ${count(estimate.partitions, 'partition')} elsewhere, with ${bytes(estimate.bytes)}.`;
}

function showHealing({ healing, at }) {
  byId('healing').hidden = healing === null || healing.dead.length === 0;
  if (byId('healing').hidden) return;
  const state = !healing.current ? 'Healing waits for a Regent controller. This is its last report.'
    : healing.enabled ? 'Healing is enabled.' : 'Healing is disabled (regent.healing.enable).';
  show('healing-state', `${state} ${estimateText(healing)}`, text => [text]);
  show('healing-problems', healing.estimate?.problems ?? [], all => all.map(problem => make('p', { class: 'troubled' }, problem)));
  const left = broker => broker.state === 'delayed' || broker.state === 'postponed' ? `; due in ${span(broker.due - at)}` : '';
  showRows('healing-dead', healing.dead.map(broker => [broker.id, span(at - broker.since), broker.replicas.toLocaleString('en'), broker.reason + left(broker)]),
    ([id, age, replicas, reason]) => row(cell('n', id), cell('n', age), cell('n', replicas), reason));
}
