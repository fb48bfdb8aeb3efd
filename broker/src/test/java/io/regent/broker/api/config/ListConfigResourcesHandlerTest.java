package io.regent.broker.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.znode.GroupConfigZnode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ListConfigResourcesHandlerTest {
    @Test
    void groupsAreListedByTheirIdsWithoutEmptyOrMisnamedZnodes() {
        Map<String, String> overrides = Map.of("consumer.session.timeout.ms", "50000");
        List<String> ids = List.of("plain", "..", "a/b +", "x".repeat(30_000));
        Map<String, Map<String, String>> znodes = new HashMap<>(Map.of("emptied", Map.of(), "100%", overrides));
        ids.forEach(id -> znodes.put(GroupConfigZnode.name(id), GroupConfigZnode.stored(id, overrides)));

        assertThat(ListConfigResourcesHandler.groupsWithOverrides(znodes)).containsExactlyInAnyOrderElementsOf(ids);
    }
}
