package io.regent.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionMapTest {
    private static final PartitionId FIRST = new PartitionId("orders", 3);
    private static final PartitionId NEIGHBOUR = new PartitionId("orders", 9);
    private static final PartitionId IN_NEXT_GROUP = new PartitionId("orders", PartitionGroup.SIZE + 3);
    private static final PartitionId OF_OTHER_TOPIC = new PartitionId("logs", 3);

    private final PartitionMap.Editor<String> editor =
            PartitionMap.<String>empty().edit();

    @Test
    void partitionsAreListedInOrderAndKeepTheirOwnValues() {
        PartitionMap<String> map = add(IN_NEXT_GROUP, NEIGHBOUR, FIRST, OF_OTHER_TOPIC);

        assertThat(map.partitions())
                .containsExactly(OF_OTHER_TOPIC, FIRST, NEIGHBOUR, IN_NEXT_GROUP)
                .allSatisfy(partition -> assertThat(map.get(partition)).contains(partition.toString()));
    }

    @Test
    void otherNumbersHaveNoValue() {
        PartitionMap<String> map = add(FIRST);

        for (int number : new int[] {Integer.MIN_VALUE, -3, 0, 4, Integer.MAX_VALUE}) {
            assertThat(map.get(new PartitionId("orders", number))).isEmpty();
        }
    }

    @Test
    void laterEditsAreSeenByTheEditorButNotInABuiltMap() {
        PartitionMap<String> built = add(FIRST);

        editor.set(FIRST, Optional.of("changed"));

        assertThat(editor.get(FIRST)).contains("changed");
        assertThat(built.get(FIRST)).contains(FIRST.toString());
    }

    @Test
    void aMapIsEqualToItsFormerSelfWhenTheAddedValuesAreRemoved() {
        PartitionMap<String> before = add(FIRST);
        assertThat(add(NEIGHBOUR, IN_NEXT_GROUP)).isNotEqualTo(before);

        editor.set(NEIGHBOUR, Optional.empty());
        editor.set(IN_NEXT_GROUP, Optional.empty());

        assertThat(editor.build()).isEqualTo(before);
    }

    @Test
    void removingATopicAlsoRemovesItsUnbuiltEdits() {
        add(FIRST, OF_OTHER_TOPIC);
        editor.set(IN_NEXT_GROUP, Optional.of("new"));

        editor.removeTopic("orders");

        assertThat(editor.build().partitions()).containsExactly(OF_OTHER_TOPIC);
    }

    private PartitionMap<String> add(PartitionId... partitions) {
        for (PartitionId partition : partitions) {
            editor.set(partition, Optional.of(partition.toString()));
        }
        return editor.build();
    }
}
