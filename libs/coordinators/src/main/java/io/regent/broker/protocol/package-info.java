/**
 * What Kafka 3.9's classes lack. {@code Kafka4Api} lists the newer requests that the broker serves, which clients send
 * as a {@code RawRequest}. {@code KeyedLists} explains how long lists are built in linear time.
 */
package io.regent.broker.protocol;
