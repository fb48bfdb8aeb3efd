package io.regent.controller.search;

import static io.regent.controller.search.BrokerRules.KAFKA_2_4;
import static io.regent.controller.search.BrokerRules.KAFKA_3_0;
import static io.regent.controller.search.BrokerRules.KAFKA_3_9;
import static io.regent.controller.search.BrokerRules.REGENT;

import io.regent.controller.search.Setup.Variant;
import java.util.ArrayList;
import java.util.List;

/** The clusters that are searched. */
final class Setups {

    private Setups() {}

    static List<Setup> withTwoReplicas() {
        List<Setup> all = new ArrayList<>();
        add(all, 2, Variant.USUAL, REGENT, REGENT, REGENT);
        add(all, 2, Variant.NO_WITNESSES, REGENT, REGENT);
        add(all, 2, Variant.LATE_OBJECTIONS, REGENT, REGENT);
        add(all, 2, Variant.NO_RIGHTS, REGENT, REGENT, REGENT);
        add(all, 2, Variant.USUAL, REGENT, REGENT, KAFKA_3_9);
        add(all, 2, Variant.BROKER_ROLE_ONLY, REGENT, KAFKA_3_9, KAFKA_3_9);
        add(all, 2, Variant.USUAL, KAFKA_3_9, REGENT, REGENT);
        add(all, 2, Variant.USUAL, KAFKA_3_9, KAFKA_3_9, REGENT);
        add(all, 2, Variant.USUAL, KAFKA_3_0, KAFKA_3_0, REGENT);
        add(all, 2, Variant.USUAL, KAFKA_2_4, KAFKA_2_4, REGENT);
        add(all, 2, Variant.NO_WITNESSES, KAFKA_3_9, KAFKA_3_9, REGENT);
        return all;
    }

    static List<Setup> withThreeReplicas() {
        List<Setup> all = new ArrayList<>();
        add(all, 3, Variant.USUAL, REGENT, REGENT, REGENT);
        add(all, 3, Variant.USUAL, REGENT, KAFKA_3_9, REGENT);
        add(all, 3, Variant.USUAL, KAFKA_3_0, KAFKA_3_0, KAFKA_3_0, REGENT);
        return all;
    }

    private static void add(List<Setup> all, int replicas, Variant variant, BrokerRules... nodes) {
        for (int minIsr = 1; minIsr <= 2; minIsr++) {
            all.add(new Setup(List.of(nodes), replicas, minIsr, false, variant));
            all.add(new Setup(List.of(nodes), replicas, minIsr, true, variant));
        }
    }
}
