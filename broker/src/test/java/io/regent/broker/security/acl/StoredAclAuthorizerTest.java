package io.regent.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.StartupException;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.store.SharedStore;
import java.util.Collections;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class StoredAclAuthorizerTest {
    @Test
    void aDeniedParentFailsTheStartWithItsPath() throws Exception {
        try (ZkFixture zk = new ZkFixture()) {
            ACL noRead = new ACL(ZooDefs.Perms.WRITE, ZooDefs.Ids.ANYONE_ID_UNSAFE);
            zk.admin.create("/kafka-acl-changes", null, Collections.singletonList(noRead), CreateMode.PERSISTENT);
            var store = new SharedStore<>("ACLs", new AclLayout(), zk.session("acls"), () -> {});
            var authorizer = new StoredAclAuthorizer(config -> store);

            assertThatThrownBy(() -> authorizer.configure(Map.of()))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll("cannot load the ACLs", "NOAUTH at /kafka-acl-changes");
        }
    }
}
