package io.regent.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThrottleTest {

    /** An empty column is an absent value. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a rate is set                         |      |     |     | 100 | 100  | 100 |
        and removed                           | 100  | 100 |     |     |      |     |
        a lower one of others stays           | 50   |     |     | 100 | 50   |     |
        an equal one stays theirs             | 100  |     |     | 100 | 100  |     |
        a higher one is replaced              | 900  |     |     | 100 | 100  | 100 | 900
        remembered through a change           | 100  | 100 | 900 | 200 | 200  | 200 | 900
        and restored                          | 100  | 100 | 900 |     | 900  |     |
        also when the wanted one passes it    | 100  | 100 | 900 | 950 | 900  |     |
        a cleared one is set again            |      | 100 | 900 | 100 | 100  | 100 |
        one that was changed meanwhile stays  | 70   | 100 | 900 |     | 70   |     |
        one that is no number limits nothing  | fast |     |     | 100 | 100  | 100 | fast
        """)
    void theLowerRateAppliesAndThatOfOthersRemains(
            String name,
            String configured,
            String owned,
            String replaced,
            String wanted,
            String after,
            String ownedAfter,
            String replacedAfter) {
        for (String key : List.of(Throttle.LEADER_RATE, Throttle.FOLLOWER_RATE)) {
            assertThat(Throttle.change(
                            key,
                            Optional.ofNullable(configured),
                            Optional.empty(),
                            throttle(owned, replaced),
                            Optional.ofNullable(wanted)))
                    .isEqualTo(new Throttle.Change(Optional.ofNullable(after), throttle(ownedAfter, replacedAfter)));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a list is set                   |          |     | 0:1     | 0:1     | 0:1
        and removed                     | 0:1      | 0:1 |         |         |
        entries of others stay          | 5:1,0:1  | 0:1 | 1:1     | 5:1,1:1 | 1:1
        a shared entry stays theirs     | 0:1      |     | 0:1,0:2 | 0:1,0:2 | 0:2
        their spelling stays            | 5:1, 6:1 |     | 5:1     | 5:1, 6:1 |
        a star stays alone              | *        |     | 0:1     | *       |
        a star set meanwhile stays      | *        | 0:1 |         | *       |
        a cleared list is set again     |          | 0:1 | 0:1     | 0:1     | 0:1
        a list replaced meanwhile stays | 7:2      | 0:1 |         | 7:2     |
        """)
    void onlyOwnEntriesOfAListChange(
            String name, String configured, String owned, String wanted, String after, String ownedAfter) {
        assertThat(Throttle.change(
                        Throttle.LEADER_REPLICAS,
                        Optional.ofNullable(configured),
                        Optional.empty(),
                        throttle(owned, null),
                        Optional.ofNullable(wanted)))
                .isEqualTo(new Throttle.Change(Optional.ofNullable(after), throttle(ownedAfter, null)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a lower default is copied to the broker | 50  |     |    | 50  | 50
        the copy follows the default            | 70  | 50  | 50 | 70  | 70
        a higher default has no effect          | 900 |     |    | 100 |
        nor has one that the broker overrides   | 50  | 900 |    | 100 |
        """)
    void aDefaultRateIsAppliedAndNamedOnlyWhereItIsInForce(
            String name, String byDefault, String configured, String owned, String after, Long named) {
        String key = Throttle.LEADER_RATE;
        Throttle.Change change = Throttle.change(
                key,
                Optional.ofNullable(configured),
                Optional.of(byDefault),
                throttle(owned, null),
                Optional.of("100"));

        assertThat(change.configured()).hasValue(after);
        assertThat(ForeignRate.below(
                        100,
                        1,
                        Map.of(key, after),
                        Map.of(key, byDefault),
                        Map.of(key, change.owned().orElseThrow())))
                .isEqualTo(Optional.ofNullable(named).map(rate -> new ForeignRate(OptionalInt.empty(), rate)));
    }

    private static Optional<Throttle> throttle(String value, String replaced) {
        return Optional.ofNullable(value).map(text -> new Throttle(text, Optional.ofNullable(replaced)));
    }
}
