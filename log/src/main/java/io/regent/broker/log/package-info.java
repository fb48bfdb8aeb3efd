/** One partition's log: appending, reading, recovery, retention, on Kafka's own segment files. */
package io.regent.broker.log;
