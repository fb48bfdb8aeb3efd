package io.regent.it.cost;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** The workloads that read and change the configuration of topics and brokers, and client quotas. */
final class ConfigWorkloads {
    private static final List<String> THE_BROKER = List.of(Integer.toString(Broker.ID));

    private ConfigWorkloads() {}

    static List<Workload> all() {
        return List.of(
                new Workload("describe-broker", broker -> describe(broker, ConfigResource.Type.BROKER, THE_BROKER)),
                new Workload(
                        "describe-topic",
                        broker -> describe(
                                broker,
                                ConfigResource.Type.TOPIC,
                                broker.manyTopics().subList(0, 1))),
                new Workload(
                        "describe-all-topics",
                        broker -> describe(broker, ConfigResource.Type.TOPIC, broker.manyTopics())),
                new Workload("alter-topic", broker -> {
                    broker.createTopic("altered", broker.scaled(10), Map.of());
                    return alternating(
                            broker, value -> setting(ConfigResource.Type.TOPIC, "altered", "retention.ms", value));
                }),
                new Workload("alter-topic-whole", broker -> {
                    broker.createTopic("replaced", broker.scaled(10), Map.of());
                    return alternating(broker, value -> replacement("replaced", value));
                }),
                new Workload("alter-broker", broker -> {
                    var _ = broker.manyTopics();
                    return alternating(
                            broker,
                            value -> setting(
                                    ConfigResource.Type.BROKER, THE_BROKER.getFirst(), "log.retention.ms", value));
                }),
                new Workload("alter-quota", broker -> alternating(broker, value -> quotas(List.of("client"), value))),
                new Workload("describe-quota", broker -> describeQuotas(broker, List.of("client-0"))),
                new Workload("describe-all-quotas", broker -> describeQuotas(broker, List.of())));
    }

    private static Operation describe(Broker broker, ConfigResource.Type type, List<String> names) throws IOException {
        return broker.connect()
                .repeating(new DescribeConfigsRequestData()
                        .setResources(names.stream()
                                .map(name -> new DescribeConfigsResource()
                                        .setResourceType(type.id())
                                        .setResourceName(name)
                                        .setConfigurationKeys(null))
                                .toList()));
    }

    /** Sets two values in turn, so that each request changes something. */
    private static Operation alternating(Broker broker, Function<String, ApiMessage> request) throws IOException {
        Connection connection = broker.connect();
        return Operation.inTurn(
                connection.repeating(request.apply("100000000")), connection.repeating(request.apply("200000000")));
    }

    private static ApiMessage setting(ConfigResource.Type type, String name, String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static ApiMessage replacement(String topic, String retentionMs) {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig()
                        .setName("retention.ms")
                        .setValue(retentionMs));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static ApiMessage quotas(List<String> clients, String rate) {
        return new AlterClientQuotasRequestData()
                .setEntries(clients.stream()
                        .map(client -> new EntryData()
                                .setEntity(List.of(new EntityData()
                                        .setEntityType("client-id")
                                        .setEntityName(client)))
                                .setOps(List.of(new OpData()
                                        .setKey("producer_byte_rate")
                                        .setValue(Double.parseDouble(rate)))))
                        .toList());
    }

    /** @param clients none for all */
    private static Operation describeQuotas(Broker broker, List<String> clients) throws IOException {
        Connection connection = broker.connect();
        connection.call(quotas(Broker.numbered("client-", broker.scaled(100)), "100000000"));
        return connection.repeating(new DescribeClientQuotasRequestData()
                .setStrict(!clients.isEmpty())
                .setComponents(clients.stream()
                        .map(client ->
                                new ComponentData().setEntityType("client-id").setMatch(client))
                        .toList()));
    }
}
