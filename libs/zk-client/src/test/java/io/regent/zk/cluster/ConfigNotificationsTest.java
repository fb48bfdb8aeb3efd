package io.regent.zk.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.zk.client.ShiftedSession;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.store.Notifications;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ConfigNotificationsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String FIRST = "/config/changes/config_change_0000000001";
    private static final String SECOND = "/config/changes/config_change_0000000002";
    private static final String THIRD = "/config/changes/config_change_0000000003";

    private final AtomicLong passedMs = new AtomicLong();
    private final List<String> reported = new CopyOnWriteArrayList<>();
    private ZkFixture zk;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        new EntityConfigs(new ShiftedSession(zk.session("node"), passedMs))
                .watch(reported::add, () -> reported.add("any"));
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private void change(String path, String entity) throws Exception {
        zk.create(path, "{\"version\":2,\"entity_path\":\"" + entity + "\"}");
        await().atMost(PATIENCE).until(() -> reported.contains(entity));
    }

    @Test
    void oldNotificationsAreRemovedWhenTheNextArrives() throws Exception {
        change(FIRST, "topics/one");
        passedMs.addAndGet(Notifications.KEEP_MS / 2);
        change(SECOND, "topics/two");
        passedMs.addAndGet(Notifications.KEEP_MS / 2);
        change(THIRD, "topics/three");

        await().atMost(PATIENCE).until(() -> !zk.exists(FIRST));
        assertThat(zk.exists(SECOND)).isTrue();
        assertThat(zk.exists(THIRD)).isTrue();
    }

    @Test
    void aDeniedNotificationCountsAsAnyChangeAndDoesNotHideLaterOnes() throws Exception {
        ACL noRead = new ACL(ZooDefs.Perms.WRITE, ZooDefs.Ids.ANYONE_ID_UNSAFE);
        zk.admin.create(FIRST, null, Collections.singletonList(noRead), CreateMode.PERSISTENT);

        change(SECOND, "topics/two");
        change(THIRD, "topics/three");

        assertThat(reported).containsExactlyInAnyOrder("any", "topics/two", "topics/three");
    }
}
