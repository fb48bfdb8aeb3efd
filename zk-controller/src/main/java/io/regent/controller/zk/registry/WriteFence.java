package io.regent.controller.zk.registry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a broker may accept writes as a leader. Once it has lost its registration, or the witnesses have reported it, other
 * brokers may lead its partitions without its knowledge. It then trusts only roles that the controller has sent for a later
 * registration. Every controller, Apache Kafka's too, sends all roles to a broker that has a new epoch.
 *
 * <p>{@link #trusts} is thread-safe; all other methods are for the session's thread.
 */
public final class WriteFence implements BrokerRegistrar.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(WriteFence.class);

    private static final long ALL = Long.MIN_VALUE;
    private static final long NONE = Long.MAX_VALUE;

    private final Runnable registerAgain;
    private volatile long lowestTrustedEpoch = ALL;
    private boolean reported;

    /** @param registerAgain {@link BrokerRegistrar#registerAgain} of the registrar that has this fence as its listener */
    public WriteFence(Runnable registerAgain) {
        this.registerAgain = registerAgain;
    }

    /**
     * Whether the broker may accept writes for a partition that it leads.
     *
     * @param brokerEpoch of the last LeaderAndIsr that named this broker as the partition's leader
     */
    public boolean trusts(long brokerEpoch) {
        return brokerEpoch >= lowestTrustedEpoch;
    }

    /** Whether the witnesses report this broker as silent. When they no longer do, it registers again. */
    public void suspected(boolean nowReported) {
        boolean withdrawn = reported && !nowReported;
        reported = nowReported;
        if (reported) {
            close("Other nodes report this broker as silent");
        } else if (withdrawn) {
            registerAgain.run();
        }
    }

    @Override
    public void lost() {
        close("This broker has lost its registration");
    }

    @Override
    public void registered(long epoch) {
        if (lowestTrustedEpoch == NONE && !reported) {
            lowestTrustedEpoch = epoch;
            LOG.info(
                    "This broker accepts writes again for each partition that the controller confirms for broker epoch {}",
                    epoch);
        }
    }

    private void close(String reason) {
        if (lowestTrustedEpoch != NONE) {
            lowestTrustedEpoch = NONE;
            LOG.warn(
                    "{}; it rejects writes until it has registered again and the controller has confirmed its roles",
                    reason);
        }
    }
}
