// A row for each topic, which opens to its settings and partitions.
import { historyLink } from './changes.js';
import { facts, known, make, name, note, soft, table, troubled } from './dom.js';
import { startListing } from './listing.js';
import { byteRate, bytes, duration, list, number, rate } from './units.js';

/** A partition that is in sync may still refuse writes, so it is called healthy only if its minimum is known to be met. */
const soundness = belowMinIsr => belowMinIsr === null ? 'in sync' : 'healthy';

function topicCondition({ leaderless, belowMinIsr, underReplicated, copying, internal }) {
  const others = underReplicated - belowMinIsr - copying;
  const parts = [leaderless > 0 && `${number(leaderless)} without a leader`, belowMinIsr > 0 && `${number(belowMinIsr)} refusing writes`,
    others > 0 && `${number(others)} under-replicated`].filter(Boolean);
  const sound = [soundness(belowMinIsr), internal && 'internal', copying > 0 && `${number(copying)} being copied`].filter(Boolean);
  return parts.length === 0 ? soft(sound.join(', ')) : parts.map(part => make('div', { class: 'troubled' }, part));
}

function partitionCondition({ condition, belowMinIsr, copying, minIsr }) {
  if (belowMinIsr) return troubled(`refuses writes, needs ${minIsr} in sync`);
  if (copying) return soft('being copied');
  return condition === 'in-sync' ? soft(soundness(belowMinIsr)) : troubled(condition === 'leaderless' ? 'no leader' : condition);
}

/** The value as it is set, and in readable units if it is a size or a time. */
function setting({ key, value }) {
  const amount = /^\d{4,15}$/.test(value) ? Number(value) : null;
  const readable = amount !== null && (key.endsWith('.ms') ? duration(amount) : key.endsWith('.bytes') && bytes(amount));
  return [name(key), ' = ', known(value, name), readable && [' ', make('span', { class: 'soft name' }, `(${readable})`)]];
}

function settings(all) {
  if (all === null) return note('The settings are not known yet.');
  return all.length === 0 ? note('All settings have the brokers’ defaults.') : make('ul', { class: 'settings' }, all.map(each => make('li', {}, setting(each))));
}

const leader = ({ leader: id, preferredLeader }) => id === null ? 'none' : id === preferredLeader ? id : [id, soft(` (preferred ${preferredLeader})`)];
const offsets = ({ startOffset, endOffset }) => known(endOffset, end => startOffset === null ? `to ${number(end)}` : `${number(startOffset)} to ${number(end)}`);

export const startTopics = () => startListing({
  noun: 'topic',
  keyField: 'name',
  columns: [
    ['condition', topicCondition, 'bare'],
    ['partitions', topic => number(topic.partitions), 'n'],
    ['replicas', topic => topic.replicationFactor, 'n'],
    ['size', topic => known(topic.bytes, bytes), 'n'],
    ['records', topic => known(topic.records, number), 'n'],
    ['records in', topic => known(topic.recordsPerSecond, rate), 'n'],
    ['bytes in', topic => known(topic.bytesPerSecond, byteRate), 'n']],
  details: (topic, pager) => [
    settings(topic.settings),
    make('p', { class: 'facts' }, facts([topic.bytesOnDisk !== null && `${bytes(topic.bytesOnDisk)} on disk with all replicas`])),
    table(topic.rows, [
      ['partition', each => historyLink(topic.name, each.partition, `partition ${each.partition}`)],
      ['condition', partitionCondition, 'bare'],
      ['leader', leader],
      ['in sync', each => list(each.inSync)],
      ['replicas', each => list(each.replicas)],
      ['size', each => known(each.bytes, bytes), 'n'],
      ['offsets', offsets, 'n']], { key: each => each.partition }),
    pager(topic.partitions)] });
