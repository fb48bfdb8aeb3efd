package io.regent.metadata.znode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionGroup;
import io.regent.metadata.PartitionId;
import io.regent.metadata.RegistrationMark;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** The znodes of known brokers, leader claims and registration marks. Single quotes in the JSON stand for double quotes. */
class HistoryZnodesTest {

    private static final String CLAIMS = "/regent/eligible/orders@0";
    private static final String MARK = "/regent/registrations/1-0000000004";

    private static byte[] json(String text) {
        return text == null ? null : text.replace('\'', '"').getBytes(UTF_8);
    }

    @Test
    void knownBrokersHaveTheirStoredFormat() throws BadZnodeException {
        KnownBrokers known = new KnownBrokers(
                7,
                new TreeMap<>(Map.of(
                        0,
                        new KnownBrokers.Entry(1L << 40, 2),
                        5,
                        new KnownBrokers.Entry(15, KnownBrokers.UNKNOWN_MIN_ISR))));
        byte[] data = json("{'version':3,'controller_epoch':7,'brokers':"
                + "[{'id':0,'epoch':1099511627776,'min_isr':2},{'id':5,'epoch':15,'min_isr':0}]}");

        assertThat(KnownBrokersZnode.encode(known)).isEqualTo(data);
        assertThat(KnownBrokersZnode.decode(data)).isEqualTo(known);
    }

    @Test
    void knownBrokersStoreHowManyTermsWereNotRegents() throws BadZnodeException {
        KnownBrokers known = KnownBrokers.NONE.inheritedBy(7, 4).keptBy(7, new TreeMap<>());
        byte[] data = json("{'version':3,'controller_epoch':7,'other_terms':3,'brokers':[]}");

        assertThat(KnownBrokersZnode.encode(known)).isEqualTo(data);
        assertThat(KnownBrokersZnode.decode(data)).isEqualTo(known);
    }

    @Test
    void termsAreStillCountedAfterTheControllerEpochWasSetBack() throws BadZnodeException {
        KnownBrokers known = KnownBrokers.NONE.inheritedBy(2, 9).keptBy(2, new TreeMap<>());

        KnownBrokers stored = KnownBrokersZnode.decode(KnownBrokersZnode.encode(known));

        assertThat(stored.inheritedBy(4, 11).isKept()).isTrue();
        assertThat(stored.inheritedBy(4, 10).isKept()).isFalse();
    }

    @Test
    void locksAreOneMoreFieldOfAMark() throws BadZnodeException {
        byte[] data = json("{'version':2,'previous_epoch':7,'locks':['a','b']}");

        assertThat(ProcessLocksField.encode(new RegistrationMark(7), Set.of("b", "a")))
                .isEqualTo(data);
        assertThat(ProcessLocksField.decode(MARK, data)).containsOnly("a", "b");
        assertThat(RegistrationMarkZnode.decode(MARK, data)).contains(new RegistrationMark(7));
        assertThat(ProcessLocksField.decode(MARK, RegistrationMarkZnode.encode(new RegistrationMark(7))))
                .isEmpty();
    }

    @Test
    void aMinimumOfOneIsUnknownInAVersionThatMayHaveGuessedIt() throws BadZnodeException {
        String brokers = "'brokers':[{'id':1,'epoch':10,'min_isr':1},{'id':2,'epoch':20,'min_isr':2}]}";

        assertThat(KnownBrokersZnode.decode(json("{'version':2," + brokers)).brokers())
                .isEqualTo(Map.of(
                        1, new KnownBrokers.Entry(10, KnownBrokers.UNKNOWN_MIN_ISR), 2, new KnownBrokers.Entry(20, 2)));
        assertThat(KnownBrokersZnode.decode(json("{'version':3," + brokers)).minIsr(1))
                .isEqualTo(1);
    }

    @Test
    void claimsHaveTheirStoredFormat() throws BadZnodeException {
        TopicId id = new TopicId(1, 2);
        LeaderClaims claims = new LeaderClaims(Replicas.of(3, 2), Replicas.of(4));
        LeaderClaimsZnode.Content content =
                new LeaderClaimsZnode.Content(id, List.of(new LeaderClaimsZnode.Entry(5, 9, 7, claims)));
        byte[] data = json("{'version':2,'topic_id':'" + id + "','partitions':[{'partition':5,'partition_epoch':9,"
                + "'controller_epoch':7,'kafka_isr':[3,2],'doubtful':[4]}]}");

        assertThat(LeaderClaimsZnode.encode(content)).isEqualTo(data);
        assertThat(LeaderClaimsZnode.decode(CLAIMS, data)).isEqualTo(content);
    }

    @Test
    void storedClaimsKeepTheirDoubtsAndMakeNoReplicaEligible() throws BadZnodeException {
        byte[] data = json("{'version':2,'topic_id':'" + new TopicId(1, 2) + "','partitions':[{'partition':5,"
                + "'partition_epoch':9,'controller_epoch':7,'eligible':[3,2],'recent':[2],'doubtful':[4]}]}");

        assertThat(LeaderClaimsZnode.decode(CLAIMS, data).entries())
                .containsExactly(new LeaderClaimsZnode.Entry(5, 9, 7, new LeaderClaims(Replicas.NONE, Replicas.of(4))));
    }

    @ParameterizedTest
    @ValueSource(longs = {RegistrationMark.UNCLEAN, 0, Long.MAX_VALUE})
    void aMarkHasItsStoredFormat(long epoch) throws BadZnodeException {
        byte[] data = json("{'version':2,'previous_epoch':" + epoch + "}");

        assertThat(RegistrationMarkZnode.encode(new RegistrationMark(epoch))).isEqualTo(data);
        assertThat(RegistrationMarkZnode.decode(MARK, data)).contains(new RegistrationMark(epoch));
    }

    /** Older nodes write marks without data, and the znode of known brokers is created without. */
    @ParameterizedTest
    @NullAndEmptySource
    void noDataMeansThatNothingIsKnown(String data) throws BadZnodeException {
        assertThat(RegistrationMarkZnode.decode(MARK, json(data))).isEmpty();
        assertThat(KnownBrokersZnode.decode(json(data))).isEqualTo(KnownBrokers.NONE);
    }

    @Test
    void unknownFieldsAreSkipped() throws BadZnodeException {
        byte[] data = json("{'version':3,'later':{'a':[1]}}");

        assertThat(RegistrationMarkZnode.decode(MARK, data)).contains(new RegistrationMark(RegistrationMark.UNCLEAN));
        assertThat(KnownBrokersZnode.decode(data)).isEqualTo(KnownBrokers.NONE);
        assertThat(LeaderClaimsZnode.decode(CLAIMS, data)).isEqualTo(LeaderClaimsZnode.Content.EMPTY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "garbage",
                "[]",
                "{'brokers':[",
                "{'brokers':{}}",
                "{'brokers':[1]}",
                "{'brokers':[{'id':1}]}",
                "{'brokers':[{'epoch':1}]}",
                "{'brokers':[{'id':-1,'epoch':1}]}",
                "{'brokers':[{'id':1,'epoch':1,'min_isr':-1}]}",
                "{'controller_epoch':'x'}"
            })
    void invalidKnownBrokersAreRefusedWithTheirPath(String data) {
        assertThatThrownBy(() -> KnownBrokersZnode.decode(json(data)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining(KnownBrokersZnode.PATH);
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(
            strings = {
                "garbage",
                "[]",
                "{'topic_id':'x'}",
                "{'topic_id':5}",
                "{'partitions':[{}]}",
                "{'partitions':[null]}",
                "{'partitions':[{'partition':-1}]}",
                "{'partitions':[{'partition':0,'kafka_isr':['x']}]}",
                "{'partitions':[{'partition':0,'doubtful':3}]}"
            })
    void invalidClaimsAreRefusedWithTheirPath(String data) {
        assertThatThrownBy(() -> LeaderClaimsZnode.decode(CLAIMS, json(data)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining(CLAIMS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "garbage",
                "[]",
                "{'previous_epoch':-2}",
                "{'previous_epoch':'x'}",
                "{'previous_epoch':9223372036854775808}"
            })
    void anInvalidMarkIsRefusedWithItsPath(String data) {
        assertThatThrownBy(() -> RegistrationMarkZnode.decode(MARK, json(data)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining(MARK);
    }

    @ParameterizedTest
    @CsvSource({"0, a.b-1@0", "255, a.b-1@0", "256, a.b-1@1"})
    void theZnodeOfClaimsIsNamedAfterItsGroup(int partition, String name) {
        PartitionGroup group = PartitionGroup.of(new PartitionId("a.b-1", partition));

        assertThat(LeaderClaimsZnode.path(group)).isEqualTo("/regent/eligible/" + name);
        assertThat(LeaderClaimsZnode.group(name)).contains(group);
    }

    @Test
    void aMarkIsNamedAfterItsBroker() {
        assertThat(RegistrationMarkZnode.sequencePath(12)).isEqualTo("/regent/registrations/12-");
        assertThat(RegistrationMarkZnode.brokerId("12-0000000004")).hasValue(12);
        assertThat(RegistrationMarkZnode.brokerId(Integer.MAX_VALUE + "-0000000004"))
                .hasValue(Integer.MAX_VALUE);
    }

    @Test
    void everyNodeIdIsRecognizedAsAName() {
        assertThat(RegentNodeZnodes.ids(List.of("0", "2147483647", "2147483648", "-1", "<default>")))
                .containsExactly(0, Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"orders", "12", "@0", "orders@", "orders@01", "orders@-1", "orders@99999999999", "9999999999-1"})
    void otherNamesAreNeitherGroupsNorMarks(String name) {
        assertThat(LeaderClaimsZnode.group(name)).isEmpty();
        assertThat(RegistrationMarkZnode.brokerId(name)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 100})
    void theLargestClaimsFitTheirEstimate(int replicas) {
        int most = Integer.MAX_VALUE;
        Replicas ids =
                Replicas.of(IntStream.range(0, replicas).map(i -> most - i).toArray());
        LeaderClaimsZnode.Entry entry = new LeaderClaimsZnode.Entry(most, most, most, new LeaderClaims(ids, ids));

        byte[] data = LeaderClaimsZnode.encode(
                new LeaderClaimsZnode.Content(new TopicId(1, 2), Collections.nCopies(PartitionGroup.SIZE, entry)));

        assertThat(data.length).isLessThanOrEqualTo(LeaderClaimsZnode.maxBytes(PartitionGroup.SIZE, replicas));
    }
}
