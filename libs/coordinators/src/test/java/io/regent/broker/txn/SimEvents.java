package io.regent.broker.txn;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;

/** Virtual time: events happen in an order that follows from the seed. One thread. */
final class SimEvents {
    private record Event(long atMs, long order, Runnable work) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
    private final Random random;
    private long nowMs = 1_000_000;
    private long scheduled;

    SimEvents(long seed) {
        random = new Random(seed);
    }

    long nowMs() {
        return nowMs;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Between 0 and {@code maxMs} from now. */
    void within(int maxMs, Runnable work) {
        after(random.nextInt(maxMs + 1), work);
    }

    void after(long delayMs, Runnable work) {
        events.add(new Event(nowMs + delayMs, scheduled++, work));
    }

    void run(long forMs) {
        long endMs = nowMs + forMs;
        while (!events.isEmpty() && events.peek().atMs <= endMs) {
            Event next = events.poll();
            nowMs = next.atMs;
            next.work.run();
        }
        nowMs = endMs;
    }
}
