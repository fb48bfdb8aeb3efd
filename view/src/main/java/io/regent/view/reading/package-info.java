/** What only the brokers know, read from them by Kafka's requests while somebody asks: groups and their lag, logs and disks. */
package io.regent.view.reading;
