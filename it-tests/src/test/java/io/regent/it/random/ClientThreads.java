package io.regent.it.random;

import java.util.ArrayList;
import java.util.List;

/** Runs each client on a thread of its own, and reports its failure to the journal. */
final class ClientThreads implements AutoCloseable {
    private final Journal journal;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed;

    ClientThreads(Journal journal) {
        this.journal = journal;
    }

    <T extends Client> T start(T client) {
        threads.add(Thread.ofPlatform().daemon().name(client.toString()).start(() -> run(client)));
        return client;
    }

    private void run(Client client) {
        try (client) {
            while (!closed) {
                Thread.sleep(client.step());
            }
        } catch (AssertionError e) {
            journal.fail(e);
        } catch (Exception e) {
            if (!closed) {
                journal.fail(new AssertionError("An error stopped " + client + ": " + e, e));
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join(Journal.PROGRESS_TIMEOUT.toMillis());
        }
    }
}
