package io.regent.admin.connect;

import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;

/**
 * The cluster that a command connects to. Immutable.
 *
 * @param addresses each as host:port
 * @param expectedBrokers those that are known without asking the cluster, as a local cluster's are
 * @param options the options that select it, with a leading space, for commands that are suggested to the user
 * @param clusterId present if the addresses were looked up, since on this host they may lead to another cluster
 */
public record Destination(
        List<String> addresses,
        ClientSettings settings,
        Set<Integer> expectedBrokers,
        String options,
        Optional<String> clusterId) {
    private static final int MAX_PORT = 65_535;

    public Destination(List<String> addresses, ClientSettings settings, Set<Integer> expectedBrokers, String options) {
        this(addresses, settings, expectedBrokers, options, Optional.empty());
    }

    /** @throws CommandFailure unless the text is a list of host:port, separated by commas */
    public static List<String> parseAddresses(String source, String text) {
        List<String> addresses =
                Splitter.on(',').trimResults().omitEmptyStrings().splitToList(text);
        if (addresses.isEmpty() || !addresses.stream().allMatch(Destination::isAddress)) {
            throw new CommandFailure(source
                    + " must be HOST:PORT, or several separated by commas, such as localhost:9092; not '" + text + "'");
        }
        return addresses.stream().distinct().toList();
    }

    private static boolean isAddress(String address) {
        try {
            Integer port = Utils.getPort(address);
            return port != null
                    && port > 0
                    && port <= MAX_PORT
                    && !Utils.getHost(address).isEmpty();
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** A command line for the same cluster. */
    public String suggest(String words) {
        return Shell.regent(words + options);
    }
}
