package io.regent.controller.link;

import io.regent.controller.link.transport.ConnectionSecurity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** A login that {@link FakeBroker} understands. Each of its requests and responses is a frame of one byte. */
final class FakeSecurity implements ConnectionSecurity {
    static final int ACCEPTED = 0;
    static final int REFUSED = 1;
    static final int ONE_MORE_STEP = 2;
    static final int NO_RESPONSE = 3;
    static final int CLOSE = 4;

    /** Runs whenever a login begins. */
    volatile Runnable whenBegun = () -> {};

    /** Raising it ends the sessions of all connections. */
    final AtomicInteger session = new AtomicInteger();

    static ByteBuffer frame(int content) {
        return ByteBuffer.allocate(Integer.BYTES + 1)
                .putInt(1)
                .put((byte) content)
                .flip();
    }

    @Override
    public SecurityProtocol protocol() {
        return SecurityProtocol.SASL_PLAINTEXT;
    }

    @Override
    public Optional<Login> newLogin(String host, int port) {
        return Optional.of(new FakeLogin());
    }

    private final class FakeLogin implements Login {
        private boolean complete;
        private int begunIn;

        @Override
        public ByteBuffer begin() {
            complete = false;
            begunIn = session.get();
            whenBegun.run();
            return frame(0);
        }

        @Override
        public ByteBuffer receive(ByteBuffer response) throws IOException {
            int result = response.get(Integer.BYTES);
            if (result == REFUSED) {
                throw new IOException("wrong password");
            }
            complete = result == ACCEPTED;
            return complete ? ByteBuffer.allocate(0) : frame(0);
        }

        @Override
        public boolean isComplete() {
            return complete;
        }

        @Override
        public boolean isRenewalDue() {
            return begunIn != session.get();
        }

        @Override
        public void close() {}
    }

    @Override
    public Optional<String> principal() {
        return Optional.of("User:kafka");
    }
}
