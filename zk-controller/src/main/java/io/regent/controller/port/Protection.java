package io.regent.controller.port;

import com.google.common.primitives.Ints;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * A setting with which the brokers protect their cluster, and which the controller takes from its own file. The default
 * of each gives the least protection, so a controller-only node with a short file lacks them all.
 */
public enum Protection {
    AUTHORIZER("authorizer.class.name", Protection::isUnset),
    CREATE_POLICY("create.topic.policy.class.name", Protection::isUnset),
    ALTER_POLICY("alter.config.policy.class.name", Protection::isUnset),
    NO_DELETION("delete.topic.enable", Protection::isEnabled),
    NO_AUTO_CREATION("auto.create.topics.enable", Protection::isEnabled),
    REPLICATION_FACTOR("default.replication.factor", Protection::isLower);

    private final String key;

    /** Compares a node's value with a broker's. Both are empty texts if they are not set. */
    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final BiPredicate<String, String> isWeaker;

    Protection(String key, BiPredicate<String, String> isWeaker) {
        this.key = key;
        this.isWeaker = isWeaker;
    }

    public static Optional<Protection> ofKey(String key) {
        return Stream.of(values()).filter(each -> each.key.equals(key)).findFirst();
    }

    public String key() {
        return key;
    }

    /**
     * Whether a node that lacks this protection lets others be the controller. One that only auto-creates topics can
     * simply stop doing so.
     */
    public boolean disqualifies() {
        return this != NO_AUTO_CREATION;
    }

    /**
     * Whether a node's value protects less than that of every broker. One broker that is as weak as the node shows a
     * rolling change of the key, which must disqualify nobody.
     *
     * @param own an empty text if the node does not set the key
     * @param described the brokers that have described their settings
     */
    public boolean isMissing(String own, Collection<BrokerSurvey> described) {
        return !described.isEmpty()
                && described.stream()
                        .allMatch(
                                broker -> isWeaker.test(own, broker.setting(key).orElse("")));
    }

    private static boolean isUnset(String own, String theirs) {
        return own.isEmpty() && !theirs.isEmpty();
    }

    private static boolean isEnabled(String own, String theirs) {
        return Boolean.parseBoolean(own) && theirs.equalsIgnoreCase("false");
    }

    private static boolean isLower(String own, String theirs) {
        Integer ofBroker = Ints.tryParse(theirs);
        return ofBroker != null && Integer.parseInt(own) < ofBroker;
    }
}
