package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.config.AuthorizerKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AclRequestsTest {
    @Test
    void createsDescribesAndDeletesAcls(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir);
                Admin admin = TestCluster.admin(cluster.start(
                        1,
                        Map.of("authorizer.class.name", AuthorizerKeys.BUILT_IN, "super.users", "User:ANONYMOUS")))) {
            AclBinding acl = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.PREFIXED),
                    new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));
            admin.createAcls(List.of(acl)).all().get();
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(acl);
            assertThat(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
                    .containsExactly(acl);
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
        }
    }
}
