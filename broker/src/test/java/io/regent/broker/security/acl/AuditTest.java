package io.regent.broker.security.acl;

import static io.regent.broker.security.acl.Acls.action;
import static io.regent.broker.security.acl.Acls.sentBy;
import static io.regent.broker.security.acl.Acls.topic;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.yammer.metrics.core.Meter;
import io.regent.broker.CapturedLog;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AuditTest {
    private final CapturedLog log = new CapturedLog(Audit.LOGGER_NAME, Level.INFO);
    private final Audit audit = new Audit();

    @AfterEach
    void close() {
        audit.close();
        log.close();
    }

    private void deny(String user, String topic) {
        audit.record(sentBy(user), action(AclOperation.READ, topic(topic)), AuthorizationResult.DENIED);
    }

    private static long count(String name) {
        return ((Meter) KafkaYammerMetrics.defaultRegistry()
                        .allMetrics()
                        .get(new KafkaMetricsGroup("kafka.security", "Authorizer").metricName(name, Map.of())))
                .count();
    }

    @Test
    void aDenialNamesWhoFromWhereWhatAndTheRequest() {
        deny("alice", "orders");

        assertThat(log.lines())
                .containsExactly("Principal = User:alice is Denied Operation = Read from host = 127.0.0.1 on resource ="
                        + " Topic:LITERAL:orders for request = Metadata with resourceRefCount = 1");
    }

    @Test
    void grantsAndTheFiltersOfListingsAreNotLogged() {
        audit.record(sentBy("alice"), action(AclOperation.READ, topic("t")), AuthorizationResult.ALLOWED);
        audit.record(
                sentBy("alice"), new Action(AclOperation.READ, topic("t"), 1, true, false), AuthorizationResult.DENIED);

        assertThat(log.lines()).isEmpty();
    }

    @Test
    void namesStayShortAndOnOneLine() {
        deny("a\nb", "c\r\033[2J" + "x".repeat(30_000));

        assertThat(log.lines().getFirst())
                .contains("User:a\\u000ab", "c\\u000d\\u001b[2J", "(30006 characters)")
                .doesNotContainPattern("\\p{Cntrl}")
                .hasSizeLessThan(1_000);
    }

    @Test
    void oneClientInALoopIsLimitedAndDoesNotHideOthers() {
        long denials = count("DenialsPerSec");
        long suppressed = count("SuppressedAuditLinesPerSec");
        IntStream.range(0, 5_000).forEach(i -> deny("looping", "t"));
        deny("alice", "t");

        assertThat(log.lines())
                .hasSize(Audit.MAX_LINES_OF_PRINCIPAL + 1)
                .last()
                .asString()
                .contains("User:alice");
        assertThat(count("DenialsPerSec") - denials).isEqualTo(5_001);
        assertThat(count("SuppressedAuditLinesPerSec") - suppressed).isEqualTo(4_800);

        audit.endWindow();
        assertThat(log.lines().getLast()).startsWith("4800 more denials were not logged");
        deny("looping", "t");
        assertThat(log.lines().getLast()).contains("User:looping");
    }

    @Test
    void manyPrincipalsShareOneLimit() {
        IntStream.range(0, 5_000).forEach(i -> deny("user" + i, "t"));

        assertThat(log.lines()).hasSize(Audit.MAX_LINES);
    }
}
