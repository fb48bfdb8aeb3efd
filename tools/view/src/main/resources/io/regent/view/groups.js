// A row for each consumer group, which opens to its members and its lag in each partition.
import { historyLink } from './changes.js';
import { known, make, name, note, soft, table } from './dom.js';
import { startListing } from './listing.js';
import { count, number } from './units.js';

/** More would make the row too high. The open row has them all. */
const NAMED_TOPICS = 3;

const STATES = { Stable: 'stable', Empty: 'no members', PreparingRebalance: 'rebalancing', CompletingRebalance: 'rebalancing', Dead: 'deleted',
  Assigning: 'assigning', Reconciling: 'reconciling', NotReady: 'not ready' };

const lag = value => known(value, () => value === 0 ? 0 : make('strong', {}, number(value)));

/** Where a group starts in a partition without a commit depends on its consumers' settings, so the sum is only a lower bound. */
const totalLag = ({ lag: sum, uncommittedPartitions }) => uncommittedPartitions > 0
  ? [sum !== null && 'at least ', lag(sum), make('div', { class: 'soft' }, `${count(uncommittedPartitions, 'partition')} without a commit`)] : lag(sum);

function topics(all) {
  const named = all.slice(0, NAMED_TOPICS).map((topic, index) => [index > 0 && ', ', name(topic)]);
  return all.length === 0 ? soft('none') : [named, all.length > NAMED_TOPICS && ` and ${count(all.length - NAMED_TOPICS, 'other')}`];
}

/** Sorted numbers, as in "0–3, 7". */
const ranges = all => all.map((each, index) =>
  all[index - 1] !== each - 1 ? `${index > 0 ? ', ' : ''}${each}` : all[index + 1] === each + 1 ? '' : `–${each}`).join('');

/** The tasks of a member of a streams group, or else its partitions. */
function assignment(assigned) {
  const tasks = Object.entries(assigned.tasks).filter(([, ids]) => ids.length > 0).map(([role, ids]) => [`${role}: `, name(ids.join(', '))]);
  const lines = tasks.length > 0 ? tasks : assigned.topics.map(each => [name(each.topic), `: ${ranges(each.partitions)}`]);
  return lines.length === 0 ? soft('nothing') : lines.map(line => make('div', {}, line));
}

const target = member => JSON.stringify(member.targetAssignment) === JSON.stringify(member.assignment)
  ? soft('reached') : known(member.targetAssignment, assignment);

export const startGroups = () => startListing({
  noun: 'group',
  keyField: 'id',
  columns: [
    ['state', group => known(group.state, state => STATES[state] ?? state), 'bare'],
    ['type', group => known(group.type, type => type)],
    ['topics', group => known(group.topics, topics), 'text'],
    ['members', group => known(group.members, number), 'n'],
    ['lag in records', totalLag, 'n']],
  details: (group, pager) => [
    note('Coordinator: ', known(group.coordinator, id => `broker ${id}`)),
    make('div', {}, table(group.memberRows ?? [], [
      ['member', member => name(member.id), 'named'],
      ['client', member => name(member.clientId), 'text'],
      ['host', member => name(member.host)],
      ['partitions', member => known(member.partitions, number), 'n'],
      ['assigned', member => known(member.assignment, assignment), 'text'],
      ...group.type === 'classic' ? [] : [['target', target, 'text']]], { key: member => member.id })),
    group.rows === null ? note('Its members and partitions are not known.') : table(group.rows, [
      ['partition', each => historyLink(each.topic, each.partition)],
      ['read by', each => each.member === null ? soft('no member') : name(group.memberRows?.find(member => member.id === each.member)?.clientId || each.member), 'text'],
      ['committed', each => each.committed === null ? soft('nothing') : number(each.committed), 'n'],
      ['end', each => known(each.endOffset, number), 'n'],
      ['lag', each => lag(each.lag), 'n']], { key: each => `${each.topic}-${each.partition}` }) || note('The group has no partitions and no committed offsets.'),
    group.rows !== null && pager(group.partitions)] });
