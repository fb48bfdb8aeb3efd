package io.regent.broker.network.transport;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.function.Supplier;

/** Netty's transport: native epoll where there is one, else the JDK's NIO. Immutable. */
public record SocketTransport(
        String name, Supplier<IoHandlerFactory> ioHandlers, Supplier<ServerChannel> serverChannel) {
    public static final SocketTransport NIO =
            new SocketTransport("nio", NioIoHandler::newFactory, NioServerSocketChannel::new);

    public static SocketTransport preferred() {
        return Epoll.isAvailable() ? epoll() : NIO;
    }

    public static SocketTransport epoll() {
        return new SocketTransport("epoll", ResumableEpoll::newFactory, EpollServerSocketChannel::new);
    }
}
