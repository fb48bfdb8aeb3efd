package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a broker listens. */
public record BrokerAddress(int id, String host, int port) {
    private static final Pattern HOST_AND_PORT = Pattern.compile("(.+):0*(\\d{1,5})");
    private static final int MAX_PORT = 65_535;

    /**
     * The address of a broker whose id is not known.
     *
     * @throws CommandFailure naming the option, unless the text is host:port
     */
    public static BrokerAddress parse(String option, String text) {
        Matcher parts = HOST_AND_PORT.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > MAX_PORT) {
            throw new CommandFailure(option + " must be host:port, not: " + text);
        }
        return new BrokerAddress(-1, parts.group(1), Integer.parseInt(parts.group(2)));
    }

    public String address() {
        return host + ":" + port;
    }
}
