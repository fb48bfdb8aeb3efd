// A row for each client, which opens to its topics, and what each broker can tell about its clients.
import { known, make, name, note, soft, table, troubled } from './dom.js';
import { startListing } from './listing.js';
import { brokersText, bytes, clock, count, list, number } from './units.js';

/** More would make the row too high. The open row has them all. */
const NAMED_TOPICS = 3;

const line = (...content) => make('div', {}, content);

const title = ({ clientId, user, address }) => make('span', {}, name(clientId), make('small', {}, name(user)), make('small', {}, name(address)));

const program = ({ software, softwareVersion, outdated }) => [line(known(software, name)), line(softwareVersion !== null && name(softwareVersion)),
  outdated.length > 0 && [troubled('Kafka 4 lacks'), outdated.map(request => line(troubled(request)))]];

const topics = (uses, { topicsDropped }) => uses.length === 0 ? line(soft(topicsDropped ? 'not known' : 'none')) : [
  uses.slice(0, NAMED_TOPICS).map(use => line(name(use.topic))),
  uses.length > NAMED_TOPICS && line(`and ${count(uses.length - NAMED_TOPICS, 'other')}`), topicsDropped && line(soft('and maybe more'))];

const lastUses = (uses, heading) => table(uses, [['topic', use => name(use.topic)], [heading, use => clock(use.lastUse), 'n']]);

const dropped = broker => known(broker.dropped, all =>
  broker.droppedOutdated > 0 ? troubled(`${number(all)}, of which ${number(broker.droppedOutdated)} outdated`) : number(all));

const coverage = ({ brokers }) => brokers && make('div', { 'data-key': 'coverage' }, make('h2', {}, 'What the brokers have seen'), table(brokers, [
  ['broker', broker => `broker ${broker.id}`],
  ['state', ({ since, reason }) => since === null ? troubled(`cannot tell: ${reason}`) : `watching since ${clock(since)}`, 'text bare'],
  ['clients dropped', dropped, 'n']]));

export const startClients = () => startListing({
  noun: 'client',
  keyOf: client => JSON.stringify([client.user, client.clientId, client.address, client.software, client.softwareVersion]),
  title,
  columns: [
    ['software', program],
    ['writes', client => [topics(client.written, client), client.acks.length > 0 && line(soft(`acks=${list(client.acks)}`))]],
    ['reads', client => topics(client.read, client)],
    ['bytes', client => [line(`${bytes(client.bytesIn)} in`), line(`${bytes(client.bytesOut)} out`)], 'n'],
    ['last use', client => [line(clock(client.lastUse)), soft(client.connections > 0 ? 'connected' : 'disconnected')], 'n']],
  details: client => [
    note(`Seen by ${brokersText(client.brokers)}, with ${count(client.connections, 'open connection')}.`,
      client.topicsDropped && ' It has used more topics than a broker has room for.'),
    lastUses(client.written, 'last write'), lastUses(client.read, 'last read')],
  footer: coverage,
  // A broker's list may take megabytes, so it is read only while somebody looks at it.
  isWanted: () => !document.hidden && location.hash === '#/clients' });
