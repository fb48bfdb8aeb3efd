/** SASL logins of both sides of a connection, by Kafka's authenticators, as bytes in and bytes out. */
package io.regent.broker.security.sasl;
