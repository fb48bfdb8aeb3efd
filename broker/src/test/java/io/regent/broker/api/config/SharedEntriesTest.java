package io.regent.broker.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SharedEntriesTest {
    private final SharedEntries<String> shared = new SharedEntries<>(overrides -> new ArrayList<>(overrides.values()));

    @Test
    void topicsWithEqualOverridesShareTheirEntries() {
        List<String> first = shared.of(Map.of("retention.ms", "1"));

        assertThat(shared.of(Map.of("retention.ms", "2"))).containsExactly("2");
        assertThat(shared.of(new TreeMap<>(Map.of("retention.ms", "1")))).isSameAs(first);
    }

    @Test
    void beyondItsBoundItForgetsEntriesAndMakesThemAgain() {
        List<String> first = shared.of(Map.of("retention.ms", "-1"));
        for (int i = 0; i < SharedEntries.MAX_KINDS; i++) {
            assertThat(shared.of(Map.of("retention.ms", Integer.toString(i)))).containsExactly(Integer.toString(i));
        }

        assertThat(shared.of(Map.of("retention.ms", "-1"))).isEqualTo(first).isNotSameAs(first);
    }
}
