package io.regent.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("thorough")
class ClusterSessionTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ID = "/cluster/id";
    private static final String OURS = "{\"version\":\"1\",\"id\":\"ours\"}";

    private final Logger logger = (Logger) LoggerFactory.getLogger(ClusterSession.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final List<String> events = new CopyOnWriteArrayList<>();

    private ZkFixture zk;
    private ClusterSession session;

    @BeforeEach
    void start() throws Exception {
        log.start();
        logger.addAppender(log);
        zk = new ZkFixture();
        zk.create("/cluster", null);
        zk.create(ID, OURS);
        session = new ClusterSession(zk.session("node"), "ours");
        session.addListener(new ZkSession.Listener() {
            @Override
            public void began(ZkHandle handle) {
                events.add("began");
            }

            @Override
            public void reconnected(ZkHandle handle) {
                events.add("reconnected");
            }

            @Override
            public void suspended() {
                events.add("suspended");
            }

            @Override
            public void expired() {
                events.add("expired");
            }
        });
    }

    @AfterEach
    void stop() throws Exception {
        logger.detachAppender(log);
        zk.close();
    }

    private void awaitEvents(String... expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(events).containsExactly(expected));
    }

    private List<String> errors() {
        return log.list.stream()
                .filter(event -> event.getLevel() == Level.ERROR)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void theSessionGoesOnWhenZooKeeperComesBackWithTheCluster() throws Exception {
        zk.restart();

        awaitEvents("suspended", "reconnected");
        assertThat(errors()).isEmpty();
    }

    @Test
    void itEndsWhenTheClusterIsGoneAndTheNextOneBeginsWhenItIsBack() throws Exception {
        zk.delete(ID);
        zk.restart();
        awaitEvents("suspended", "expired");

        // The test's own client has to connect again, too.
        await().atMost(PATIENCE).ignoreExceptions().until(() -> !zk.exists(ID));
        zk.create(ID, "{\"version\":\"1\",\"id\":\"another\"}");
        zk.set(ID, OURS);
        awaitEvents("suspended", "expired", "began");

        assertThat(errors()).singleElement().asString().contains("/cluster/id should be ours but is missing");
    }
}
