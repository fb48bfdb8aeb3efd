/**
 * This package stands in for a class of Kafka's broker that plug-ins refer to. It is not in the module {@code broker},
 * since a program that embeds a broker may have Kafka's jar too.
 */
package kafka.security.authorizer;
