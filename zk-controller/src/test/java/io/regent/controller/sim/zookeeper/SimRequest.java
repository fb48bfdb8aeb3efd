package io.regent.controller.sim.zookeeper;

import io.regent.zk.client.ZkFailure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.zookeeper.Op;

/** One call of a session on its way to a server and back. */
public final class SimRequest<T> {

    private final String path;
    private final List<Op> ops;
    private final Function<SimConnection, T> reading;
    private final CompletableFuture<T> future = new CompletableFuture<>();

    private Runnable onArrival = () -> {};
    private boolean served;
    private T result;
    private ZkFailure refusal;
    private long zxid;

    private SimRequest(String path, List<Op> ops, Function<SimConnection, T> reading) {
        this.path = path;
        this.ops = ops;
        this.reading = reading;
    }

    /** A read or a watch, which the connected server answers from its own state. */
    static <T> SimRequest<T> read(String path, Function<SimConnection, T> reading) {
        return new SimRequest<>(path, List.of(), reading);
    }

    /** A write, which the leader puts into order; one without operations is a sync. */
    static <T> SimRequest<T> write(String path, List<Op> ops) {
        return new SimRequest<>(path, ops, null);
    }

    String path() {
        return path;
    }

    public List<Op> ops() {
        return ops;
    }

    CompletableFuture<T> future() {
        return future;
    }

    boolean isWrite() {
        return reading == null;
    }

    void settle(T outcome) {
        result = outcome;
    }

    void refuse(ZkFailure why) {
        refusal = why;
    }

    /** Sets the transaction at which the server answered. */
    void serve(long at) {
        served = true;
        zxid = at;
    }

    void read(SimConnection connection, long at) {
        settle(reading.apply(connection));
        serve(at);
    }

    boolean isServed() {
        return served;
    }

    long zxid() {
        return zxid;
    }

    /** Sets what the client's network thread runs when the reply arrives. */
    void onArrival(Runnable task) {
        onArrival = task;
    }

    void arrived() {
        onArrival.run();
    }

    /** Completes the caller's future. */
    void complete() {
        if (refusal == null) {
            future.complete(result);
        } else {
            future.completeExceptionally(refusal);
        }
    }

    void fail(ZkFailure failure) {
        future.completeExceptionally(failure);
    }
}
