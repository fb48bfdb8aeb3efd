package example;

import com.github.dockerjava.api.command.InspectContainerResponse;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

class RegentContainer extends GenericContainer<RegentContainer> {
    RegentContainer() {
        super("regent:latest");
        withExposedPorts(9092);
        withEnv("KAFKA_LISTENERS", "PLAINTEXT://:9093,HOST://:9092");
        withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT");
        withEnv("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:9093,HOST://" + getHost() + ":_{PORT_COMMAND}");
        // The engine chooses the published port when the container starts, so the broker waits for it.
        withEnv("PORT_COMMAND", "until grep -s . /tmp/port; do sleep 0.1; done");
        waitingFor(Wait.forSuccessfulCommand("/opt/regent/health"));
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        copyFileToContainer(Transferable.of(getMappedPort(9092).toString()), "/tmp/port");
    }

    String bootstrapServers() {
        return getHost() + ":" + getMappedPort(9092);
    }
}
