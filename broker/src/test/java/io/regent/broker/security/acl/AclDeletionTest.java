package io.regent.broker.security.acl;

import static io.regent.broker.security.acl.Acls.allow;
import static io.regent.broker.security.acl.Acls.topic;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class AclDeletionTest {
    private static final AclBinding ACL = allow("alice", AclOperation.READ, topic("orders"));

    private final AclDeletion deletion = new AclDeletion(List.of(AclBindingFilter.ANY));
    private final UnaryOperator<Optional<Set<AccessControlEntry>>> change =
            deletion.changes(filter -> Stream.of(ACL.pattern())).get(ACL.pattern());

    @Test
    void reportsWhatAnAttemptWithALostReplyHasDeleted() {
        Optional<Set<AccessControlEntry>> afterFirst = change.apply(Optional.of(Set.of(ACL.entry())));

        assertThat(change.apply(afterFirst)).isEmpty();
        assertThat(deletion.results(Map.of()).getFirst().aclBindingDeleteResults())
                .extracting(result -> result.aclBinding())
                .containsExactly(ACL);
    }

    @Test
    void aFailedWriteIsReportedWithItsAcls() {
        ApiException failure = new TimeoutException("no ZooKeeper");
        assertThat(change.apply(Optional.of(Set.of(ACL.entry())))).isEmpty();

        assertThat(deletion.results(Map.of(ACL.pattern(), failure)).getFirst().aclBindingDeleteResults())
                .extracting(result -> result.exception())
                .containsExactly(Optional.of(failure));
    }
}
