package io.regent.it.failover.handover;

import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Sarama;
import io.regent.testing.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A client's program that behaves as {@link JavaWriter}, and the arguments that follow its brokers and its topic. */
record WriterProgram(String name, List<String> command, List<String> settings) {
    static WriterProgram librdkafka(String... settings) {
        Programs.requirePackage("python3-confluent-kafka", Path.of("/usr/lib/python3/dist-packages/confluent_kafka"));
        return python("librdkafka", settings);
    }

    static WriterProgram kafkaPython() {
        Programs.requirePackage("python3-kafka", Path.of("/usr/lib/python3/dist-packages/kafka"));
        return python("kafka-python");
    }

    static WriterProgram sarama() throws IOException, InterruptedException {
        return new WriterProgram("sarama", List.of(Sarama.build("sarama-writer")), List.of());
    }

    static WriterProgram java28() {
        return new WriterProgram(
                "java28",
                PeerProcess.builder("kafka-2.8", JavaWriter.class.getName()).command(),
                List.of());
    }

    private static WriterProgram python(String name, String... settings) {
        return new WriterProgram(
                name, List.of("/usr/bin/python3", "src/test/resources/" + name + "-writer.py"), List.of(settings));
    }

    Process start(String bootstrap, String topic) throws IOException {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(bootstrap, topic));
        words.addAll(settings);
        return new ProcessBuilder(words).start();
    }
}
