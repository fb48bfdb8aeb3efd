// Writes a record and reads it in a group, for several clients at once: node kafkajs-logins.js TOPIC FILE
// With SASL it keeps writing until it has re-authenticated. Prints a line for each client, with its name and the outcome.
// FILE has an object with a member for each client: {broker, ca, identity, mechanism, username, password, token}.
const fs = require('fs');
const tls = require('tls');
const { Kafka, logLevel } = require('kafkajs');

const topic = process.argv[2];
const TIMEOUT_MS = 90000;

function connect({ broker, ca, identity, mechanism, username, password, token }, counts) {
  const pem = identity && fs.readFileSync(identity);
  return new Kafka({
    brokers: [broker],
    ssl: { ca: fs.readFileSync(ca), key: pem, cert: pem },
    sasl: mechanism && { mechanism, username, password, oauthBearerProvider: async () => ({ value: token }) },
    connectionTimeout: TIMEOUT_MS,
    authenticationTimeout: TIMEOUT_MS,
    // The default is longer than the broker's sessions.
    reauthenticationThreshold: 1500,
    socketFactory: ({ host, port, ssl, onConnect }) => {
      counts.sockets++;
      return tls.connect({ host, port, ...ssl }, onConnect);
    },
    logLevel: logLevel.DEBUG,
    logCreator: () => ({ log }) => {
      if (log.message.endsWith('authentication successful')) counts.logins++;
    },
  });
}

async function outcome(name, client) {
  const counts = { sockets: 0, logins: 0 };
  const kafka = connect(client, counts);
  const value = `${topic}-${process.pid}-${name}`;

  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value }] });
  while (client.mechanism && counts.logins <= counts.sockets) {
    await new Promise((resolve) => setTimeout(resolve, 100));
    await producer.send({ topic, messages: [{ value: 'more' }] });
  }

  const consumer = kafka.consumer({ groupId: value, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await new Promise((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => message.value.toString() === value && resolve() }).catch(reject);
  });
  return client.mechanism ? 'wrote, re-authenticated and read' : 'wrote and read';
}

setTimeout(() => {
  console.log(`not all clients have ended within ${TIMEOUT_MS} ms`);
  process.exit(1);
}, TIMEOUT_MS);

Promise.all(
  Object.entries(JSON.parse(fs.readFileSync(process.argv[3]))).map(async ([name, client]) =>
    console.log(`${name}: ${await outcome(name, client).catch((error) => error.message)}`)),
).then(() => process.exit(0));
