package io.regent.cli.quota;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.quotas.QuotaText;
import io.regent.admin.quotas.Quotas;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.server.config.QuotaConfigs;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code regent quota set}. */
@Command(name = "set", description = "Set quotas, which each broker applies on its own.")
@CommandHelp(effect = Effect.PREVIEWS, examples = "regent quota set --user alice --producer-byte-rate 10MB --execute")
final class QuotaSetCommand implements Callable<Integer> {
    @Mixin
    private EntityOptions whose;

    @Option(
            names = "--producer-byte-rate",
            paramLabel = "RATE",
            converter = UnitOptions.RateConverter.class,
            description = "Bytes written per second, such as 10MB.")
    private Long producerRate;

    @Option(
            names = "--consumer-byte-rate",
            paramLabel = "RATE",
            converter = UnitOptions.RateConverter.class,
            description = "Bytes read per second.")
    private Long consumerRate;

    @Option(
            names = "--request-percentage",
            paramLabel = "N",
            converter = Positive.class,
            description = "Time spent on requests, in percent of one thread.")
    private Double requestPercentage;

    @Option(
            names = "--controller-mutation-rate",
            paramLabel = "N",
            converter = Positive.class,
            description = "Partitions created or deleted per second.")
    private Double mutationRate;

    @Option(
            names = "--connection-creation-rate",
            paramLabel = "N",
            description = "New connections per second, for an address.")
    private Integer connectionRate;

    @Mixin
    private ExecuteOption execute;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public Integer call() {
        ClientQuotaEntity entity = whose.required();
        whose.requireEffectiveNames();
        ClientQuotaAlteration change = new ClientQuotaAlteration(entity, values(entity));
        if (connectionRate != null && connectionRate == 0) {
            options.warn("a rate of 0 refuses every new connection of " + QuotaText.of(entity)
                    + ", including those of nodes and of this command");
        }
        try (ClusterClient cluster = options.connect(timeout.get())) {
            Quotas quotas = new Quotas(cluster);
            return new QuotaChange(change, quotas.of(entity)).run(quotas, execute, options);
        }
    }

    private List<ClientQuotaAlteration.Op> values(ClientQuotaEntity entity) {
        Map<String, Number> given = new TreeMap<>();
        given.put(QuotaConfigs.PRODUCER_BYTE_RATE_OVERRIDE_CONFIG, producerRate);
        given.put(QuotaConfigs.CONSUMER_BYTE_RATE_OVERRIDE_CONFIG, consumerRate);
        given.put(QuotaConfigs.REQUEST_PERCENTAGE_OVERRIDE_CONFIG, requestPercentage);
        given.put(QuotaConfigs.CONTROLLER_MUTATION_RATE_OVERRIDE_CONFIG, mutationRate);
        given.put(QuotaConfigs.IP_CONNECTION_RATE_OVERRIDE_CONFIG, connectionRate);
        given.values().removeIf(Objects::isNull);
        if (given.isEmpty()) {
            throw new CommandFailure("give a quota, such as --producer-byte-rate 10MB");
        }
        ConfigDef possible = entity.entries().containsKey(ClientQuotaEntity.IP)
                ? QuotaConfigs.ipConfigs()
                : QuotaConfigs.userAndClientQuotaConfigs();
        if (!possible.names().containsAll(given.keySet())) {
            throw new CommandFailure(
                    "--connection-creation-rate is for addresses, and the other quotas are for users and client ids");
        }
        if (connectionRate != null) {
            CommandFailure.requireWithin("--connection-creation-rate", connectionRate, 0, Integer.MAX_VALUE);
        }
        return given.entrySet().stream()
                .map(quota -> new ClientQuotaAlteration.Op(
                        quota.getKey(), quota.getValue().doubleValue()))
                .toList();
    }

    /** Brokers on ZooKeeper would also store zero, a negative number or NaN. */
    static final class Positive implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            if (!text.matches("\\d{1,15}(\\.\\d+)?") || Double.parseDouble(text) == 0) {
                throw new TypeConversionException("'" + text + "' is not a number above 0, such as 50 or 0.5");
            }
            return Double.valueOf(text);
        }
    }
}
