// Two members of a group, as GroupMembers has them. Arguments: brokers, topic, group.
const { fork } = require('child_process')
const { Kafka, logLevel } = require('kafkajs')

const LIVENESS_TIMEOUT_MS = 10000

const [brokers, topic, groupId, role = 'steady'] = process.argv.slice(2)
const report = text => console.log(`${new Date().toISOString()} ${role}: ${text}`)
const logCreator = () => ({ log }) => {
  const text = [log.message, log.broker, log.error].filter(Boolean).join('; ')
  if (!text.includes('The group is rebalancing')) report(text)
}
const kafka = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.INFO, logCreator })
const pause = () => new Promise(resolve => setTimeout(resolve, 1000))

function fatal(error) {
  console.log('FATAL', error)
  process.exit(1)
}

async function join(consumer) {
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || fatal(payload.error))
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => console.log(`read ${message.value}`) })
}

const member = () => kafka.consumer({ groupId, sessionTimeout: 10000, heartbeatInterval: 500, maxWaitTimeInMs: 500 })

async function stay() {
  const steady = member()
  steady.on(steady.events.GROUP_JOIN, () => console.log('assigned: steady'))
  await join(steady)
  superviseVisitor()
}

// kafkajs 2.2.4 replaces its fetchers when the list of brokers changes. A disconnect() at that moment misses the new
// ones, which then spin and block the event loop for good. So the visitor has its own process, with a liveness probe.
// A visitor that only waits for a broker passes the probe, and is not replaced.
function superviseVisitor() {
  const child = fork(__filename, [brokers, topic, groupId, 'visitor'])
  const probe = setTimeout(() => {
    report('replacing the visitor, whose event loop is blocked')
    child.kill('SIGKILL')
  }, LIVENESS_TIMEOUT_MS)
  child.on('message', () => child.killed || probe.refresh())
  child.on('exit', (code, signal) => (child.killed ? superviseVisitor() : fatal(`visitor ended: ${signal || code}`)))
}

async function visit() {
  setInterval(() => process.send('alive'), 1000)
  for (;;) {
    const visitor = member()
    await join(visitor).catch(error => ((error.cause || error).retriable ? report(error) : fatal(error)))
    await pause()
    report('leaving')
    // kafkajs does not repeat a LeaveGroup that a former coordinator refuses.
    await visitor.disconnect().catch(error => report(`could not leave: ${error}`))
    await pause()
  }
}

const main = role === 'steady' ? stay : visit
main().catch(fatal)
