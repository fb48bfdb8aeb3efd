package io.regent.cli.acl;

import com.google.common.net.InetAddresses;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.security.authorizer.AclEntry;
import picocli.CommandLine.Option;

/** The options that say whom an ACL is about. Filled by the command line; one thread. */
final class PrincipalOptions {
    private static final String USER = KafkaPrincipal.USER_TYPE + ":";

    @Option(
            names = {"-u", "--user"},
            paramLabel = "NAME",
            description = "A user, or '*' for everyone; may be repeated.")
    private List<String> users = new ArrayList<>();

    @Option(
            names = "--principal",
            paramLabel = "TYPE:NAME",
            description = "A principal of any type, such as User:alice; may be repeated.")
    private List<String> principals = new ArrayList<>();

    @Option(
            names = "--host",
            paramLabel = "IP",
            description = "The client's IP address, or '*' for any; may be repeated.")
    private List<String> hosts = new ArrayList<>();

    Set<String> principals() {
        Set<String> all = new LinkedHashSet<>();
        users.forEach(user -> all.add(ofUser(user.trim())));
        principals.forEach(principal -> all.add(principal.trim()));
        for (String principal : all) {
            if (!principal.matches("(?s)[^:]+:.+")) {
                throw new CommandFailure("the principal '" + principal + "' needs a type and a name, as in User:alice");
            }
        }
        return all;
    }

    private static String ofUser(String name) {
        if (name.startsWith(USER)) {
            return name;
        }
        if (name.contains(":")) {
            throw new CommandFailure("--user '" + name + "' may be a name or a whole principal; give --principal "
                    + Shell.quoted(USER + name) + " or --principal " + Shell.quoted(name));
        }
        return USER + name;
    }

    Set<String> requiredPrincipals() {
        if (principals().isEmpty()) {
            throw new CommandFailure("give --user or --principal");
        }
        return principals();
    }

    /** The hosts in the form that authorizers compare with a client's address; by default the wildcard. */
    List<String> addresses() {
        for (String host : hosts) {
            if (!host.equals(AclEntry.WILDCARD_HOST) && !InetAddresses.isInetAddress(host.trim())) {
                throw new CommandFailure(
                        "--host '" + host + "' is not an IP address; give one address, not a name or a range");
            }
        }
        return hosts.isEmpty()
                ? List.of(AclEntry.WILDCARD_HOST)
                : hosts.stream().map(PrincipalOptions::canonical).distinct().toList();
    }

    /** The hosts to search for. Other tools store any text as a host, so the typed form counts too. */
    Set<String> storedHosts() {
        return hosts.stream().flatMap(host -> Stream.of(host, canonical(host))).collect(Collectors.toSet());
    }

    private static String canonical(String host) {
        return InetAddresses.isInetAddress(host.trim())
                ? InetAddresses.forString(host.trim()).getHostAddress()
                : host;
    }
}
