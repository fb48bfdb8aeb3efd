package io.regent.broker.network.usage;

/**
 * What tells clients apart. Connections that agree in all of it count as one client.
 *
 * @param user the principal, such as {@code User:alice}
 * @param address the IP address, without a port
 * @param software the name of the client library; empty if the client has not told it, as those before Kafka 2.4
 * @param softwareVersion empty in the same case
 */
public record ClientIdentity(String user, String clientId, String address, String software, String softwareVersion) {}
