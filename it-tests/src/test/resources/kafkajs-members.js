// Two members of a group, as GroupMembers has them. Arguments: brokers, topic, group.
const { Kafka, logLevel } = require('kafkajs')

const [brokers, topic, groupId] = process.argv.slice(2)
const kafka = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING })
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

async function main() {
  const steady = member()
  steady.on(steady.events.GROUP_JOIN, () => console.log('assigned: steady'))
  await join(steady)
  for (;;) {
    const visitor = member()
    await join(visitor).catch(error => (error.cause || error).retriable || fatal(error))
    await pause()
    // kafkajs does not repeat a LeaveGroup that a former coordinator refuses.
    await visitor.disconnect().catch(error => console.log(`could not leave: ${error}`))
    await pause()
  }
}

main().catch(fatal)
