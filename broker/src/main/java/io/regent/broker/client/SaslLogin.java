package io.regent.broker.client;

import io.regent.broker.security.sasl.ClientExchange;
import io.regent.controller.link.transport.ConnectionSecurity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Kafka's SASL client as the login of a connection to a broker. One thread at a time. */
final class SaslLogin implements ConnectionSecurity.Login {
    private final Supplier<ClientExchange> exchanges;

    /** Made by {@link #begin}, which may block; a mechanism's client may do so when it is created. */
    private ClientExchange exchange;

    SaslLogin(Supplier<ClientExchange> exchanges) {
        this.exchanges = exchanges;
    }

    @Override
    public ByteBuffer begin() throws IOException {
        if (exchange != null) {
            return ByteBuffer.wrap(exchange.reauthenticate(System.nanoTime()));
        }
        exchange = exchanges.get();
        return ByteBuffer.wrap(exchange.start());
    }

    @Override
    public ByteBuffer receive(ByteBuffer response) throws IOException {
        return ByteBuffer.wrap(exchange.receive(response));
    }

    @Override
    public boolean isComplete() {
        return exchange.isReady();
    }

    @Override
    public boolean isRenewalDue() {
        return exchange.reauthenticationNs().stream().anyMatch(dueNs -> System.nanoTime() - dueNs >= 0);
    }

    @Override
    public void close() {
        if (exchange != null) {
            exchange.close();
        }
    }
}
