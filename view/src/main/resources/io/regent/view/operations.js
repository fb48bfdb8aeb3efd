// The plan, the reassignments of other tools, and healing.
import { historyLink } from './changes.js';
import { bar, byId, facts, make, show, table } from './dom.js';
import { brokersText, byteRate, bytes, count, list, number, span } from './units.js';

/** The list of reassignments is a few seconds older than the plan, and may still have a move that has ended. */
const PLANNED_MEMORY_MS = 8000;
/** Other tools may start thousands of reassignments at once. */
const SHOWN_REASSIGNMENTS = 20;
/** When each move of the plan was last seen running, by partition. */
const planned = new Map();

const PLAN_STATES = {
  'running': 'is running', 'paused': 'is paused', 'cancelling': 'is being cancelled', 'finished': 'has finished',
  'cancelled': 'was cancelled', 'waiting-for-controller': 'waits for a Regent controller' };

const hasEnded = plan => plan.state === 'finished' || plan.state === 'cancelled';
const hasPlan = plan => plan !== null && plan.state !== 'none';
const key = move => `${move.topic}-${move.partition}`;
const link = move => historyLink(move.topic, move.partition);
const warnings = all => all.map(sentence => make('p', { class: 'troubled' }, sentence));
const timeLeft = seconds => seconds !== null && `about ${span(seconds * 1000)} left`;

/** A move that is held up and has no figures shows only the reason: its progress is not known. */
function progress(done, total, obstacle, ...more) {
  const copied = `${bytes(done)} of ${bytes(total)}`;
  return [(done > 0 || !obstacle) && [bar(done, total, copied), make('div', { class: 'facts' }, facts([copied, ...more]))],
    obstacle && make('div', { class: 'troubled' }, obstacle)];
}

/** Sentences for the headline. areText makes their subject from ids of brokers. */
export function operationsHeadline({ brokers, plan }, areText) {
  const marked = (mark, words) => {
    const ids = brokers.filter(broker => broker[mark]).map(broker => broker.id);
    return ids.length > 0 && `${areText(ids)} ${words}.`;
  };
  return [marked('maintenance', 'in maintenance'), marked('drained', 'drained'), hasPlan(plan) && !hasEnded(plan) && `A plan ${PLAN_STATES[plan.state]}.`];
}

/** isCurrent: false while ZooKeeper is unreachable, when the last rate and estimate mean nothing */
function planFacts(plan, isCurrent) {
  const { total, done, running, pending, skipped } = plan.moves;
  const moves = [`${number(done)} of ${count(total, 'move')} done`, running > 0 && `${number(running)} running`,
    pending > 0 && `${number(pending)} ${hasEnded(plan) ? 'not made' : 'waiting'}`, skipped > 0 && `${number(skipped)} skipped`];
  return hasEnded(plan) ? moves : [...moves, isCurrent && plan.state !== 'waiting-for-controller' && `${byteRate(plan.bytesPerSecond)} in total`,
    plan.limitBytesPerSecond === null ? 'no limit' : `limit ${byteRate(plan.limitBytesPerSecond)} for each broker`, isCurrent && timeLeft(plan.secondsLeft)];
}

export function showPlan({ plan, zookeeper }) {
  byId('plan').hidden = !hasPlan(plan);
  if (!hasPlan(plan)) return;
  const purpose = plan.emptied.length === 0 ? '' : `, which ${plan.origin === 'healing' ? 'heals' : 'empties'} ${brokersText(plan.emptied)},`;
  show('plan-state', `Plan ${plan.id}${purpose} ${PLAN_STATES[plan.state]}.`);
  show('plan-progress', plan.bytesTotal > 0 ? progress(plan.bytesDone, plan.bytesTotal) : bar(plan.moves.done + plan.moves.skipped, plan.moves.total, 'moves'));
  show('plan-facts', facts(planFacts(plan, zookeeper.reachable)));
  show('plan-notes', warnings([
    !zookeeper.reachable && 'This is the last state that was read before ZooKeeper became unreachable.',
    plan.state === 'waiting-for-controller' && 'There is no controller, or it is Apache Kafka’s. The plan continues when a Regent node is the controller.',
    ...plan.notes].filter(Boolean)));
  show('plan-running', table(plan.running, [['running', link, 'named'], ['replicas', move => `${list(move.from)} → ${list(move.to)}`], ['source', move => move.source ?? 'none'],
    ['progress', move => progress(move.bytesDone, move.bytesTotal, move.obstacle), 'progress bare']], { key }));
  show('plan-waiting', table(plan.waiting, [['waiting', each => count(each.moves, 'move'), 'named'], ['reason', each => each.reason, 'text'], ['for example', link]]));
  show('plan-skipped', table(plan.skipped, [['skipped', link, 'named'], ['reason', each => each.reason, 'text']]));
}

/** Those that other tools have started. The headline says if they are not known. */
export function showReassignments({ reassignments, plan, at }) {
  for (const move of plan?.running ?? []) planned.set(key(move), at);
  for (const [partition, seen] of planned) if (at - seen > PLANNED_MEMORY_MS) planned.delete(partition);
  const others = (reassignments ?? []).filter(each => !planned.has(key(each)));
  byId('moving').hidden = others.length === 0;
  show('reassignments', table(others.slice(0, SHOWN_REASSIGNMENTS), [['partition', link], ['adds', each => list(each.adding)], ['removes', each => list(each.removing)],
    ['source', each => each.source ?? 'none'],
    ['progress', each => progress(each.bytesDone, each.bytesDone + each.bytesToDo, each.obstacle,
      each.bytesPerSecond !== null && !each.obstacle && byteRate(each.bytesPerSecond), timeLeft(each.secondsLeft)), 'progress bare']], { key }),
  others.length > SHOWN_REASSIGNMENTS && make('p', { class: 'soft' }, `And ${count(others.length - SHOWN_REASSIGNMENTS, 'other partition')}.`));
}

function estimateText({ enabled, dead, estimate }) {
  if (estimate === null) return '';
  if (estimate.partitions === 0) return `No replica of ${brokersText(estimate.brokers)} can be created elsewhere.`;
  const verb = dead.some(broker => broker.state === 'healing') ? 'creates' : enabled ? 'will create' : 'would create';
  return `For ${brokersText(estimate.brokers)} it ${verb} ${count(estimate.copies, 'replica')} of ${count(estimate.partitions, 'partition')} elsewhere, with ${bytes(estimate.bytes)}.`;
}

export function showHealing({ healing, at }) {
  byId('healing').hidden = healing === null || healing.dead.length === 0;
  if (byId('healing').hidden) return;
  const state = !healing.current ? 'Healing waits for a Regent controller. This is its last report.'
    : healing.enabled ? 'Healing is enabled.' : 'Healing is disabled (regent.healing.enable).';
  show('healing-state', `${state} ${estimateText(healing)}`);
  show('healing-problems', warnings(healing.estimate?.problems ?? []));
  const verb = healing.enabled ? 'is due' : 'would be due';
  const due = broker => broker.state === 'delayed' || broker.state === 'postponed' ? `; healing ${verb} in ${span(broker.due - at)}` : '';
  show('healing-dead', table(healing.dead, [['broker', broker => `broker ${broker.id}`], ['dead for', broker => span(at - broker.since)],
    ['replicas', broker => number(broker.replicas)], ['state', broker => broker.reason + due(broker), 'text bare']]));
}
