package io.regent.broker.log.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class KernelThreadTest {
    @Test
    void aThreadThatRunsIsRunnable() {
        assertThat(KernelThread.current().isRunnable()).isTrue();
    }

    @Test
    void aThreadThatWaitsInASystemCallIsNot() throws Exception {
        Pipe pipe = Pipe.open();
        try (Pipe.SourceChannel source = pipe.source();
                Pipe.SinkChannel sink = pipe.sink()) {
            CompletableFuture<KernelThread> reader = new CompletableFuture<>();
            FutureTask<Integer> read = new FutureTask<>(() -> {
                reader.complete(KernelThread.current());
                return source.read(ByteBuffer.allocate(1));
            });
            Thread.ofPlatform().name("a) R (name").start(read);

            await().until(() -> !reader.get().isRunnable());

            sink.write(ByteBuffer.allocate(1));
            assertThat(read.get()).isOne();
        }
    }
}
