package io.regent.view.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.reading.Group;
import io.regent.admin.reading.Groups;
import io.regent.broker.group.outline.GroupOutline;
import io.regent.testing.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupLagMetricsTest {
    private static Group group(String id, int partitions) {
        List<Group.Position> positions = IntStream.range(0, partitions)
                .mapToObj(number ->
                        new Group.Position("orders", number, OptionalLong.of(1), OptionalLong.of(3), Optional.empty()))
                .toList();
        return new Group(
                id,
                1,
                Optional.of(new Group.Details(
                        GroupOutline.Type.CONSUMER, "Empty", List.of(), positions, Group.lagOf(positions), 0)));
    }

    private static String text(Optional<List<Group>> groups) throws IOException {
        Exposition all = new Exposition();
        GroupLagMetrics.addTo(all, groups.map(known -> new Groups(known, List.of(), Set.of())));
        StringBuilder text = new StringBuilder();
        all.writeTo(text);
        return text.toString();
    }

    @Test
    void beyondTheLimitGroupsKeepTheirSumsAndLoseTheirPartitions() throws IOException {
        int partitions = GroupLagMetrics.MAX_PARTITION_SERIES / 2;

        List<String> lines = text(Optional.of(List.of(group("first", partitions), group("second", 5))))
                .lines()
                .toList();

        assertThat(lines)
                .filteredOn(line -> line.startsWith("kafka_consumergroup_lag{"))
                .hasSize(partitions)
                .allMatch(line -> line.contains("first"));
        assertThat(lines)
                .contains(
                        "kafka_consumergroup_lag_sum{consumergroup=\"second\",topic=\"orders\"} 10",
                        "regent_consumergroup_omitted_series 10");
    }

    @Test
    void manyGroupsWithTheLongestIdsMakeABoundedResponse() throws IOException {
        List<Group> groups = IntStream.range(0, 1_000)
                .mapToObj(number -> group(number + "x".repeat(32_000), 10))
                .toList();

        assertThat(text(Optional.of(groups)).length()).isBetween(1_000_000, 20_000_000);
    }

    @Test
    void groupsThatAreNotKnownAreNotComplete() throws IOException {
        assertThat(text(Optional.empty()))
                .contains("\nregent_consumergroup_complete 0\n")
                .doesNotContain("kafka_");
    }

    @Test
    void promtoolAcceptsThemWithAnyId() throws Exception {
        String text = text(Optional.of(List.of(group("", 1), group("\"}\\\n\r\t\u0000<ü>", 2))));
        Process promtool = new ProcessBuilder(Programs.find("promtool").getPath(), "check", "metrics")
                .redirectErrorStream(true)
                .start();
        try (OutputStream in = promtool.getOutputStream()) {
            in.write(text.getBytes(StandardCharsets.UTF_8));
        }

        assertThat(new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
        assertThat(promtool.waitFor()).isZero();
    }
}
