package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testkit.RegentCluster;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;

/** What reaches the console with Spring Boot's default logging. Runs first, before the application's clients log. */
@Order(1)
@SpringBootTest
@ExtendWith(OutputCaptureExtension.class)
class LogTest {
    @Configuration
    static class NoApplication {}

    @Test
    void aClusterStartsFailsOverAndEndsWithoutALine(CapturedOutput output) {
        int before = output.length();

        try (RegentCluster cluster = RegentCluster.builder().topic("orders").start()) {
            cluster.start(cluster.killController());
            cluster.stop(cluster.controllerId());
        }

        assertThat(output.getAll().substring(before)).isEmpty();
    }

    @Test
    void theApplicationsClientsStillLog(CapturedOutput output) {
        try (RegentCluster cluster = RegentCluster.builder().brokers(1).start()) {
            int before = output.length();

            Admin.create(cluster.clientProperties()).close();

            assertThat(output.getAll().substring(before)).contains("AdminClientConfig values");
        }
    }

    @Test
    void aMisspeltPropertyIsReported(CapturedOutput output) {
        RegentCluster.builder()
                .brokers(1)
                .property("num.partition", "6")
                .start()
                .close();

        assertThat(output).contains("WARN", "num.partition has no effect");
    }

    @Test
    void theSwitchTurnsTheBrokersLogOn(CapturedOutput output) {
        System.setProperty("regent.testkit.log", "info");
        try {
            RegentCluster.builder().brokers(1).start().close();
        } finally {
            System.clearProperty("regent.testkit.log");
        }

        assertThat(output).contains("io.regent.broker.BrokerServer", "Broker 1 serves");
    }
}
