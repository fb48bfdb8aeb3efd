package io.regent.testkit;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Hands JUnit tests a {@link RegentCluster}, as a parameter of test methods and of those with {@code @BeforeEach} and
 * the like:
 *
 * <pre>{@code
 * @ExtendWith(RegentExtension.class)
 * class OrdersTest {
 *     @Test
 *     void ordersAreWritten(RegentCluster cluster) {}
 * }
 * }</pre>
 *
 * <p>All tests of the class share the cluster, which ends with the class. On a test method instead, or in an instance
 * field, the extension gives each test its own. A field can also describe the cluster:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final RegentExtension REGENT =
 *         new RegentExtension(RegentCluster.builder().brokers(1).property("num.partitions", "6"));
 * }</pre>
 *
 * <p>{@link #shared} gives all classes one cluster. Thread-safe.
 */
public final class RegentExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final ClusterHolder holder;

    /** Three brokers with the default settings. */
    public RegentExtension() {
        this(RegentCluster.builder());
    }

    /** @param builder describes each cluster */
    public RegentExtension(RegentCluster.Builder builder) {
        this(ClusterHolder.own(builder::plan));
    }

    private RegentExtension(ClusterHolder holder) {
        this.holder = holder;
    }

    /** As {@link #shared(RegentCluster.Builder)}, for three brokers with the default settings. */
    public static RegentExtension shared() {
        return shared(RegentCluster.builder());
    }

    /**
     * An extension whose cluster lasts until the end of the JUnit run. All such extensions whose builders have equal
     * settings have the same cluster.
     *
     * <p>Topics, records and groups stay from class to class. Brokers that a class has left down or hanging are started
     * before the next class, unless another class uses the cluster at that time.
     */
    public static RegentExtension shared(RegentCluster.Builder builder) {
        return new RegentExtension(ClusterHolder.shared(builder.plan()));
    }

    /**
     * The cluster that tests get as a parameter. Starts it if JUnit has not called this extension yet, so that other
     * extensions and Spring's {@code @DynamicPropertySource} may call this in any order.
     */
    public RegentCluster cluster() {
        return holder.cluster();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        holder.enter(context.getUniqueId());
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        holder.enter(context.getUniqueId());
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == RegentCluster.class;
    }

    @Override
    public RegentCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        holder.leave(context.getUniqueId());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        holder.leave(context.getUniqueId());
    }
}
