package io.regent.controller.core.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.RollCall;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleOutcomesTest {
    private static final Term TERM = new Term(2, 1, 1);
    private static final List<Replicas> REPLICAS = List.of(Replicas.of(1, 2, 3), Replicas.of(1, 3, 2));
    private static final List<Replicas> ISRS = List.of(Replicas.of(1, 2, 3), Replicas.of(1, 2), Replicas.of(1));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartitionIsDecidedAmongSimilarOnesAsItIsAlone(boolean hasFailedLogDirectory) {
        ImageEditor editor = ClusterImage.EMPTY
                .edit()
                .putBroker(broker(2))
                .putBroker(broker(3))
                .setSuspected(Set.of(1), List.of())
                .setRollCall(new RollCall(Set.of(1), Set.of(2, 3)));
        addTopic(editor, "lenient", 1);
        addTopic(editor, "strict", 3);
        addTopic(editor, "twin", 1);
        editor.putOfflineReplicas(2, hasFailedLogDirectory ? Set.of(new PartitionId("twin", 0)) : Set.of());
        ClusterImage image = editor.image();

        ClusterImage together = decide(image, PartitionSet.ofAll(image));

        assertThat(together).isNotEqualTo(image);
        PartitionSet.ofAll(image).forEach(partition -> {
            ClusterImage alone = decide(image, PartitionSet.of(partition));
            assertThat(together.state(partition)).as("%s", partition).isEqualTo(alone.state(partition));
        });
    }

    private static ClusterImage decide(ClusterImage image, PartitionSet partitions) {
        DecisionBuilder builder = new DecisionBuilder(image, TERM);
        partitions.forEach(new PartitionStateDecider(builder, TestSettings.DEFAULTS)::decide);
        return builder.image();
    }

    /** Adds a partition for each combination of replicas, ISR and leader. */
    private static void addTopic(ImageEditor editor, String name, int minIsr) {
        Map<String, String> config = Map.of(MinIsrOverrides.KEY, Integer.toString(minIsr));
        editor.putTopic(TopicImage.of(name, TopicId.NONE, config, 0, new Assignment[0], new PartitionState[0]));
        int number = 0;
        for (List<Replicas> lists : Lists.cartesianProduct(REPLICAS, ISRS)) {
            Replicas isr = lists.get(1);
            for (int leader : isr.toList()) {
                PartitionId partition = new PartitionId(name, number++);
                PartitionState state = PartitionState.first(leader, isr, 0);
                editor.setAssignment(partition, Assignment.of(lists.get(0))).setState(partition, state);
            }
        }
    }

    private static BrokerRegistration broker(int id) {
        return new BrokerRegistration(id, id, List.of(), Optional.empty(), -1, Map.of(), 0, 5);
    }
}
