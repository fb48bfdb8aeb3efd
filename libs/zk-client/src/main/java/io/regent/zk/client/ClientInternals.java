package io.regent.zk.client;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.zookeeper.ClientCnxn;
import org.apache.zookeeper.ClientCnxnSocketNIO;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What ZooKeeper's client has no API for: to give up a connection, to connect without first sleeping for up to a
 * second, and to close without sleeping. This is the only class that uses the client's private members. The caller
 * synchronizes.
 */
final class ClientInternals {

    private static final Logger LOG = LoggerFactory.getLogger(ClientInternals.class);

    private final ClientCnxn connection;
    private final Thread sendThread;
    private final Object socket;
    private final Field readTimeout;
    private final Field connectTimeout;
    private final Field isFirstConnect;
    private final Method wakeUp;

    private ClientInternals(ClientCnxn connection) throws ReflectiveOperationException {
        this.connection = connection;
        readTimeout = field(connection, "readTimeout");
        connectTimeout = field(connection, "connectTimeout");
        sendThread = (Thread) field(connection, "sendThread").get(connection);
        isFirstConnect = field(sendThread, "isFirstConnect");
        Field socketField = field(sendThread, "clientCnxnSocket");
        socket = socketField.get(sendThread);
        // Despite its name, this method only wakes the send thread, with NIO and with Netty.
        wakeUp = socketField.getType().getDeclaredMethod("onClosing");
        wakeUp.setAccessible(true);
    }

    /**
     * Returns access to the client's private members; empty if an application that embeds Regent brings a version of
     * ZooKeeper's client that lacks them.
     */
    static Optional<ClientInternals> of(ClientCnxn connection) {
        try {
            return Optional.of(new ClientInternals(connection));
        } catch (ReflectiveOperationException e) {
            LOG.warn("With this version of ZooKeeper's client, a session needs seconds to change its server", e);
            return Optional.empty();
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /**
     * Ends the 100 ms that the NIO socket sleeps after it has closed. Only for a session that has ended; any thread.
     */
    void skipLastSleep() {
        if (socket instanceof ClientCnxnSocketNIO) {
            sendThread.interrupt();
        }
    }

    /** Makes the next connection attempt start without a sleep, and gives it this timeout. Send thread only. */
    void prepareAttempt(int timeoutMs) {
        try {
            isFirstConnect.setBoolean(sendThread, true);
            connectTimeout.setInt(connection, timeoutMs);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Makes the connection, or the attempt to connect, time out now. The client restores its read timeout when it is
     * connected again.
     */
    void timeOut() {
        try {
            readTimeout.setInt(connection, 0);
            connectTimeout.setInt(connection, 0);
            wakeUp.invoke(socket);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
