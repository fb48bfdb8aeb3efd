package io.regent.broker.network.usage;

import com.google.common.base.Ascii;
import java.util.Objects;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.RequestContext;

/**
 * What tells clients apart. Connections that agree in all of it count as one client.
 *
 * @param user the principal, such as {@code User:alice}
 * @param address the IP address, without a port
 * @param software the name of the client library; empty if the client has not told it, as those before Kafka 2.4
 * @param softwareVersion empty in the same case
 */
public record ClientIdentity(String user, String clientId, String address, String software, String softwareVersion) {
    /** The length at which strings are truncated. A client id may have 32 KB. */
    private static final int MAX_CHARS = 256;

    static ClientIdentity of(RequestContext request) {
        ClientInformation software = request.clientInformation;
        boolean told = !software.equals(ClientInformation.EMPTY);
        return new ClientIdentity(
                truncated(request.principal.getPrincipalType() + ":" + request.principal.getName()),
                truncated(Objects.toString(request.clientId(), "")),
                request.clientAddress.getHostAddress(),
                told ? truncated(software.softwareName()) : "",
                told ? truncated(software.softwareVersion()) : "");
    }

    private static String truncated(String text) {
        return Ascii.truncate(text, MAX_CHARS, "...");
    }

    int length() {
        return user.length() + clientId.length() + address.length() + software.length() + softwareVersion.length();
    }
}
