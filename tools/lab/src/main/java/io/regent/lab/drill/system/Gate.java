package io.regent.lab.drill.system;

import java.util.concurrent.CountDownLatch;

/** Lets threads pass while it is open, and holds them while it is shut. Any thread. */
final class Gate {
    private volatile CountDownLatch opened = new CountDownLatch(0);

    synchronized void shut() {
        if (!isShut()) {
            opened = new CountDownLatch(1);
        }
    }

    boolean isShut() {
        return opened.getCount() > 0;
    }

    void open() {
        opened.countDown();
    }

    void pass() throws InterruptedException {
        opened.await();
    }
}
