package io.regent.metadata.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The znodes of plans and marks. */
class PlanZnodesTest {

    static Stream<Arguments> znodes() {
        return Codecs.lines("plans.txt").stream().map(line -> Arguments.of((Object[]) line.split(" ", 2)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("znodes")
    void whatIsStoredIsReadAndWrittenUnchanged(String path, String data) throws BadZnodeException {
        assertThat(rewrite(path, data)).isEqualTo(data);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("znodes")
    void anythingButAnObjectWithItsFieldsIsRefused(String path, String data) {
        for (String bad : List.of("", "[]", "null", "{}", "{\"version\":1}", data.substring(0, data.length() - 1))) {
            assertThatThrownBy(() -> rewrite(path, bad), "%s", bad)
                    .isInstanceOf(BadZnodeException.class)
                    .hasMessageContaining(path);
        }
    }

    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
        /regent/marks         | "id":2                  | "id":-2               | id
        /regent/marks         | [4,5]                   | "4"                   | drained
        /regent/plan          | p-1                     | ../p                  | id
        /regent/plan          | pause                   | halt                  | command
        /regent/plan          | "bytes_per_second":1000 | "bytes_per_second":0  | bytes_per_second
        /regent/plan          | "moves_per_broker":5    | "moves_per_broker":0  | moves_per_broker
        /regent/plan          | "moves":3               | "moves":3000000000    | moves
        /regent/moves/p-1/0   | [3,1]                   | [3,3]                 | to
        /regent/moves/p-1/0   | [1,4]                   | []                    | from
        /regent/moves/p-1/0   | AAAAAAAAAAc             | !                     | topic_id
        /regent/former-orders | "partition":0           | "partition":0.5       | partition
        /regent/throttles     | /config/brokers/1       | /config/users/1       | path
        /regent/throttles     | /config/brokers/1       | /config/brokers/..    | path
        /regent/progress      | Aw==                    | !                     | settled
        """)
    void anInvalidFieldIsNamed(String path, String good, String bad, String field) {
        String data = Codecs.lines("plans.txt").stream()
                .filter(line -> line.startsWith(path + " "))
                .findFirst()
                .orElseThrow()
                .substring(path.length() + 1);

        assertThatThrownBy(() -> rewrite(path, data.replace(good, bad)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining("'" + field + "'");
    }

    @Test
    void theProgressOfAMillionMovesFitsHalfAMulti() {
        PartitionId longest = new PartitionId("t".repeat(249), 99_999);
        Replicas replicas = Replicas.of(IntStream.range(1_000, 1_020).toArray());
        String reason = "r".repeat(500);
        BitSet settled = new BitSet();
        settled.set(0, 1_000_000);
        SortedSet<Integer> active =
                IntStream.range(999_000, 1_000_000).boxed().collect(Collectors.toCollection(TreeSet::new));
        int listed = PlanStatus.MAX_LISTED;
        PlanStatus status = new PlanStatus(
                PlanStatus.Phase.RUNNING,
                0,
                listed,
                Collections.nCopies(listed, new PlanStatus.Skipped(longest, reason)),
                active.size(),
                Collections.nCopies(
                        listed,
                        new PlanStatus.Running(
                                longest,
                                replicas,
                                replicas,
                                1_000,
                                Long.MAX_VALUE,
                                Long.MAX_VALUE,
                                Optional.of(reason))),
                Collections.nCopies(listed, new PlanStatus.Waiting(reason, 1, longest)),
                PlanStatus.Transfer.NONE,
                List.of());

        assertThat(PlanProgressZnode.encode(new PlanProgress("p", settled, active, active, status)).length)
                .isLessThan(512 * 1024);
    }

    private static String rewrite(String path, String data) throws BadZnodeException {
        return new String(Codecs.rewrite(path, data.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
    }
}
