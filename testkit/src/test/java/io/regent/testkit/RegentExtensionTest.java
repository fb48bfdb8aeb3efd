package io.regent.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("thorough")
class RegentExtensionTest {

    @Nested
    class OnAClass {
        @RegisterExtension
        static final RegentExtension REGENT =
                new RegentExtension(RegentCluster.builder().brokers(1));

        private static final Set<RegentCluster> SEEN = new HashSet<>();

        @BeforeAll
        static void beforeAll(RegentCluster cluster) {
            SEEN.add(cluster);
        }

        @BeforeEach
        void beforeEach(RegentCluster cluster) {
            SEEN.add(cluster);
        }

        @RepeatedTest(2)
        void allTestsShareTheCluster(RegentCluster cluster) {
            assertThat(SEEN).containsExactly(cluster);
            assertThat(cluster.controllerId()).isEqualTo(1);
        }

        @Nested
        class AndInside {
            @Test
            void nestedTestsShareTheOuterCluster(RegentCluster cluster) {
                assertThat(SEEN).containsExactly(cluster);
            }
        }

        @AfterAll
        static void afterAll(RegentCluster cluster) {
            assertThat(cluster.controllerId()).isEqualTo(1);
        }
    }

    @Nested
    class AskedBeforeJUnitCallsIt {
        private static final Set<RegentCluster> SEEN = new HashSet<>();

        @Order(2)
        @RegisterExtension
        static final RegentExtension REGENT =
                new RegentExtension(RegentCluster.builder().brokers(1));

        @Order(1)
        @RegisterExtension
        static final BeforeAllCallback EARLIER = context -> SEEN.add(REGENT.cluster());

        @Test
        void testsGetTheClusterThatAnEarlierExtensionGot(RegentCluster cluster) {
            assertThat(SEEN).containsExactly(cluster);
            assertThat(REGENT.cluster()).isSameAs(cluster);
        }
    }

    @Nested
    class InAnInstanceField {
        private static final Set<RegentCluster> SEEN = new HashSet<>();

        @RegisterExtension
        final RegentExtension regent =
                new RegentExtension(RegentCluster.builder().brokers(1));

        @RepeatedTest(2)
        void eachTestHasItsOwnCluster(RegentCluster cluster) {
            assertThat(SEEN.add(cluster)).isTrue();
            assertThat(cluster.controllerId()).isEqualTo(1);
        }
    }

    @Test
    @ExtendWith(RegentExtension.class)
    void theExtensionOnATestMethodProvidesThreeBrokers(RegentCluster cluster) {
        assertThat(cluster.bootstrapServers().split(",", -1)).hasSize(3);
    }
}
