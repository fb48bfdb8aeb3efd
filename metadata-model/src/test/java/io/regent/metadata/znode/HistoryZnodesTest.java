package io.regent.metadata.znode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.metadata.KnownBrokers;
import io.regent.metadata.RegistrationTag;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** The znodes of known brokers and registration tags. Single quotes in the JSON stand for double quotes. */
class HistoryZnodesTest {

    private static final String TAG = "/regent/registrations/1-0000000004";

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
    void knownBrokersStoreWhetherACrashIsNoted() throws BadZnodeException {
        for (boolean crashed : new boolean[] {true, false}) {
            byte[] data = json("{'version':3,'controller_epoch':7,'brokers':[{'id':5,'epoch':15,'min_isr':0,'crashed':"
                    + crashed + "}]}");
            KnownBrokers known = KnownBrokersZnode.decode(data);

            assertThat(known.entry(5).orElseThrow().crashed()).contains(crashed);
            assertThat(KnownBrokersZnode.encode(known)).isEqualTo(data);
        }
    }

    /** The last case is what release 1.3.0 writes. */
    @ParameterizedTest
    @ValueSource(strings = {"4f2a", KnownBrokers.LOST_STORAGE, ""})
    void knownBrokersStoreAStorageIdUnlessItIsUnknown(String storageId) throws BadZnodeException {
        byte[] data = json("{'version':3,'controller_epoch':7,'brokers':[{'id':5,'epoch':15,'min_isr':2,'crashed':true"
                + storageField(storageId) + "}]}");
        KnownBrokers known = KnownBrokersZnode.decode(data);

        assertThat(known.entry(5).orElseThrow().storageId()).isEqualTo(storageId);
        assertThat(KnownBrokersZnode.encode(known)).isEqualTo(data);
    }

    /** The last case is what release 1.3.0 writes. */
    @ParameterizedTest
    @ValueSource(strings = {"4f2a", ""})
    void aTagStoresAStorageIdIfTheBrokerReportsOne(String storageId) throws BadZnodeException {
        RegistrationTag tag = new RegistrationTag(7, storageId);
        byte[] data = json("{'version':2,'previous_epoch':7" + storageField(storageId) + ",'locks':['a']}");

        assertThat(ProcessLocksField.encode(tag, Set.of("a"))).isEqualTo(data);
        assertThat(RegistrationTagZnode.decode(TAG, data)).isEqualTo(tag);
    }

    private static String storageField(String storageId) {
        return storageId.isEmpty() ? "" : ",'storage_id':'" + storageId + "'";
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
    void locksAreOneMoreFieldOfATag() throws BadZnodeException {
        byte[] data = json("{'version':2,'previous_epoch':7,'locks':['a','b']}");

        assertThat(ProcessLocksField.encode(new RegistrationTag(7), Set.of("b", "a")))
                .isEqualTo(data);
        assertThat(ProcessLocksField.decode(TAG, data)).containsOnly("a", "b");
        assertThat(RegistrationTagZnode.decode(TAG, data)).isEqualTo(new RegistrationTag(7));
        assertThat(ProcessLocksField.decode(TAG, json("{'version':2,'previous_epoch':7}")))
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

    @ParameterizedTest
    @ValueSource(longs = {RegistrationTag.UNCLEAN, 0, Long.MAX_VALUE})
    void aTagHasItsStoredFormat(long epoch) throws BadZnodeException {
        byte[] data = json("{'version':2,'previous_epoch':" + epoch + "}");

        assertThat(Json.object(json -> RegistrationTagZnode.writeFields(json, new RegistrationTag(epoch))))
                .isEqualTo(data);
        assertThat(RegistrationTagZnode.decode(TAG, data)).isEqualTo(new RegistrationTag(epoch));
    }

    /** The znode of known brokers is created without data. */
    @ParameterizedTest
    @NullAndEmptySource
    void noDataMeansThatNothingIsKnown(String data) throws BadZnodeException {
        assertThat(KnownBrokersZnode.decode(json(data))).isEqualTo(KnownBrokers.NONE);
    }

    @Test
    void unknownFieldsAreSkipped() throws BadZnodeException {
        byte[] data = json("{'version':3,'later':{'a':[1]}}");

        assertThat(RegistrationTagZnode.decode(TAG, data)).isEqualTo(new RegistrationTag(RegistrationTag.UNCLEAN));
        assertThat(KnownBrokersZnode.decode(data)).isEqualTo(KnownBrokers.NONE);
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
    @ValueSource(
            strings = {
                "garbage",
                "[]",
                "{'previous_epoch':-2}",
                "{'previous_epoch':'x'}",
                "{'previous_epoch':9223372036854775808}"
            })
    void anInvalidTagIsRefusedWithItsPath(String data) {
        assertThatThrownBy(() -> RegistrationTagZnode.decode(TAG, json(data)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining(TAG);
    }

    @Test
    void aTagIsNamedAfterItsBroker() {
        assertThat(RegistrationTagZnode.sequencePath(12)).isEqualTo("/regent/registrations/12-");
        assertThat(RegistrationTagZnode.brokerId("12-0000000004")).hasValue(12);
        assertThat(RegistrationTagZnode.brokerId(Integer.MAX_VALUE + "-0000000004"))
                .hasValue(Integer.MAX_VALUE);
    }

    @Test
    void everyNodeIdIsRecognizedAsAName() {
        assertThat(RegentNodeZnodes.ids(List.of("0", "2147483647", "2147483648", "-1", "<default>")))
                .containsExactly(0, Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "12", "orders@-1", "9999999999-1"})
    void otherNamesAreNotTags(String name) {
        assertThat(RegistrationTagZnode.brokerId(name)).isEmpty();
    }
}
