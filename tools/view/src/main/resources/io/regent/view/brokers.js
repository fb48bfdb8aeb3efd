// A card for each broker: its state, its share of the leaders, and its disks.
import { bar, make, name, note, show, soft, troubled } from './dom.js';
import { unannouncedDeaths } from './headline.js';
import { drainState } from './operations.js';
import { bytes, count, number } from './units.js';

/** A disk that is fuller than this is shown as trouble. */
const FULL = 0.9;

const badge = (kind, label) => [' ', make('span', { class: `badge ${kind}` }, label)];
const measure = (label, value, ...below) => make('div', { class: 'measure' }, soft(label), make('span', {}, value), below);

function disk(dir, isOneOfSeveral) {
  const path = isOneOfSeveral && make('small', {}, name(dir.path));
  if (dir.error) return measure('disk', troubled('offline'), make('small', {}, dir.error), path);
  if (dir.totalBytes === null || dir.usableBytes === null) return measure('disk', `${bytes(dir.bytes)} of logs`, path);
  const used = dir.totalBytes - dir.usableBytes, free = `${bytes(dir.usableBytes)} free of ${bytes(dir.totalBytes)}`;
  return measure('disk', used > dir.totalBytes * FULL ? troubled(free) : free, bar(used, dir.totalBytes, free),
    make('small', {}, `${bytes(used)} used in all, ${bytes(dir.bytes)} of logs`), path);
}

function load(broker, total, dirs) {
  const leads = `${number(broker.leads)} of ${count(total, 'partition')}`;
  return [measure('leads', leads, bar(broker.leads, total, leads), make('small', {}, `preferred for ${number(broker.preferred)}, stores ${number(broker.stores)}`)),
    dirs ? dirs.map(dir => disk(dir, dirs.length > 1)) : measure('disk', soft('not known'))];
}

const program = ({ software, version }) => software === null ? 'version not known' : version === null ? `${software}, version not known` : `${software} ${version}`;
const loss = broker => [make('p', { class: 'loss' }, `${count(broker.stores, 'replica')} offline`), soft(`preferred leader of ${count(broker.preferred, 'partition')}`)];

/** Dead brokers come first, so that a phone shows them without scrolling. disks: the response of /cluster/disks, or null */
export function showBrokers(cluster, disks) {
  const silent = unannouncedDeaths(cluster), hasDied = broker => !broker.live || silent.includes(broker.id);
  const brokers = [...cluster.brokers].sort((one, other) => hasDied(other) - hasDied(one));
  show('brokers', cluster.metadata === 'unknown' ? note('Not known yet.') : make('ul', { class: 'brokers' }, brokers.map(broker => {
    const isDown = hasDied(broker), isDamaged = !isDown && broker.offline > 0, isController = !isDown && broker.id === cluster.controller?.id;
    const kind = isDown ? 'is-down' : isDamaged ? 'is-damaged' : isController ? 'is-controller' : '';
    return make('li', { class: `card ${kind}`, 'data-key': broker.id, 'data-broker': broker.id },
      make('strong', {}, `Broker ${broker.id}`),
      isController && badge('is-controller', 'controller'), isDown && badge('', broker.live ? 'not responding' : 'down'),
      isDamaged && badge('is-troubled', `${count(broker.offline, 'replica')} offline`),
      broker.maintenance && badge('is-marked', 'maintenance'), broker.drained && badge('is-marked', drainState(broker)),
      make('div', { class: 'soft' }, broker.address === null ? 'address not known' : name(broker.address), Boolean(broker.rack) && [', rack ', name(broker.rack)]),
      !isDown && make('div', { class: 'soft' }, program(broker)),
      isDown ? loss(broker) : load(broker, cluster.partitions.total, disks?.brokers?.find(each => each.id === broker.id)?.dirs));
  })));
}
