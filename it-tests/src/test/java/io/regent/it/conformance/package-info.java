/** Sends the same requests to Apache Kafka and to Regent, and compares responses and MBeans field by field. */
package io.regent.it.conformance;
