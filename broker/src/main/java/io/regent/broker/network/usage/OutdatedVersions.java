package io.regent.broker.network.usage;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The versions of clients' requests that Kafka 4 lacks, which are those that Kafka 3.9.2 calls deprecated (KIP-896).
 * Each has one bit, so that a set of them has a fixed size. Pure.
 */
final class OutdatedVersions {
    private record Version(ApiKeys key, short number) {}

    private static final List<Version> ALL = Arrays.stream(ApiKeys.values())
            .flatMap(key ->
                    key.allVersions().stream().filter(key::isVersionDeprecated).map(number -> new Version(key, number)))
            .toList();

    private OutdatedVersions() {}

    /** Returns 0 if Kafka 4 has the request's version. */
    static long bitOf(RequestHeader header) {
        return header.isApiVersionDeprecated()
                ? 1L << ALL.indexOf(new Version(header.apiKey(), header.apiVersion()))
                : 0;
    }

    static List<String> namesOf(long bits) {
        return IntStream.range(0, ALL.size())
                .filter(index -> (bits & (1L << index)) != 0)
                .mapToObj(ALL::get)
                .map(version -> version.key().name + " v" + version.number())
                .toList();
    }
}
