package io.regent.broker.security.tls;

import com.google.common.net.InetAddresses;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The hosts for which a certificate is valid, by the rules of Java's clients. It serves warnings only, and never
 * decides on trust. Pure.
 */
record HostNames(List<String> names, List<String> addresses) {
    /** The tags of alternative names in RFC 5280. */
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([^,]*)");

    /** The common name counts only if there is no DNS name. */
    static HostNames of(X509Certificate certificate) {
        List<String> names = alternativeNames(certificate, DNS_NAME);
        Matcher common =
                COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
        return new HostNames(
                names.isEmpty() && common.find() ? List.of(common.group(1)) : names,
                alternativeNames(certificate, IP_ADDRESS));
    }

    private static List<String> alternativeNames(X509Certificate certificate, int tag) {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            return all == null
                    ? List.of()
                    : all.stream()
                            .filter(name -> name.get(0).equals(tag))
                            .map(name -> name.get(1).toString())
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    boolean contains(String host) {
        if (InetAddresses.isInetAddress(host)) {
            return addresses.stream()
                    .filter(InetAddresses::isInetAddress)
                    .map(InetAddresses::forString)
                    .anyMatch(InetAddresses.forString(host)::equals);
        }
        String wanted = host.toLowerCase(Locale.ROOT);
        return names.stream()
                .map(name -> Pattern.quote(name.toLowerCase(Locale.ROOT)).replace("*", "\\E[^.]*\\Q"))
                .anyMatch(wanted::matches);
    }

    @Override
    public String toString() {
        return Stream.concat(names.stream(), addresses.stream()).toList().toString();
    }
}
