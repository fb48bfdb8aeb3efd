package io.regent.migration;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * What the brokers report of their metadata. Each method blocks, and throws {@link CommandFailure} if they refuse. One
 * thread.
 */
public final class ReportedCluster {
    /** The first versions with topic ids, and with synonyms and types. Kafka 2.8 and Kafka 4 both support them. */
    private static final short METADATA_VERSION = 10;

    private static final short DESCRIBE_CONFIGS_VERSION = 3;

    /** The first version with features. */
    private static final short API_VERSIONS_VERSION = 3;

    /** Requests are split because each topic takes about 4 kB of the response. */
    private static final int RESOURCES_PER_REQUEST = 1_000;

    /** The source of a group's own settings, which Kafka 3.9's classes do not know. */
    private static final byte GROUP_SOURCE = 8;

    private final ClusterClient client;

    public ReportedCluster(ClusterClient client) {
        this.client = client;
    }

    public String address() {
        return client.address();
    }

    public MetadataResponseData metadata() {
        return ((MetadataResponse) client.send(
                        address(), MetadataRequest.Builder.allTopics().build(METADATA_VERSION)))
                .data();
    }

    public Map<String, Short> features() {
        return Maps.transformValues(
                client.await(client.admin().describeFeatures().featureMetadata(), "describe the features")
                        .finalizedFeatures(),
                FinalizedVersionRange::maxVersionLevel);
    }

    /**
     * The dynamic settings of these resources, as the broker at this address has them. The value of a secret is null.
     */
    List<ConfigRecord> settings(String broker, byte type, List<String> names) {
        List<ConfigRecord> settings = new ArrayList<>();
        describe(broker, type, names, result -> settings.addAll(own(result)));
        return settings;
    }

    /**
     * The values with which a broker runs, without secrets. It lists a dynamic value that it rejected as a synonym
     * only.
     */
    Map<String, String> inForce(String broker, int id) {
        Map<String, String> values = new HashMap<>();
        describe(
                broker,
                ConfigResource.Type.BROKER.id(),
                List.of(Integer.toString(id)),
                result -> result.configs().stream()
                        .filter(entry -> !entry.isSensitive())
                        .forEach(entry -> values.put(entry.name(), Strings.nullToEmpty(entry.value()))));
        return values;
    }

    /** Brokers do not report their release, but the newest metadata version that they support tells it. */
    short newestMetadataVersion(String broker) {
        SupportedFeatureKey supported = ((ApiVersionsResponse)
                        client.send(broker, new ApiVersionsRequest.Builder().build(API_VERSIONS_VERSION)))
                .data()
                .supportedFeatures()
                .find(MetadataVersion.FEATURE_NAME);
        return supported == null ? 0 : supported.maxVersion();
    }

    private void describe(String broker, byte type, List<String> names, Consumer<DescribeConfigsResult> onResult) {
        for (List<String> some : Lists.partition(names, RESOURCES_PER_REQUEST)) {
            DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                    .setIncludeSynonyms(true)
                    .setResources(some.stream()
                            .map(name -> new DescribeConfigsResource()
                                    .setResourceType(type)
                                    .setResourceName(name)
                                    .setConfigurationKeys(null))
                            .toList());
            ((DescribeConfigsResponse)
                            client.send(broker, new DescribeConfigsRequest(request, DESCRIBE_CONFIGS_VERSION)))
                    .data()
                    .results()
                    .forEach(result -> onResult.accept(successful(result)));
        }
    }

    private static DescribeConfigsResult successful(DescribeConfigsResult resource) {
        if (resource.errorCode() != Errors.NONE.code()) {
            throw new CommandFailure("cannot describe the settings of '" + resource.resourceName() + "': "
                    + Errors.forCode(resource.errorCode()).message());
        }
        return resource;
    }

    /** An entry may have its value from a key in another unit. Its synonyms name the key that is really set. */
    private static List<ConfigRecord> own(DescribeConfigsResult resource) {
        byte source = switch (ConfigResource.Type.forId(resource.resourceType())) {
            case TOPIC -> ConfigSource.TOPIC_CONFIG.id();
            case BROKER ->
                (resource.resourceName().isEmpty()
                                ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                                : ConfigSource.DYNAMIC_BROKER_CONFIG)
                        .id();
            default -> GROUP_SOURCE;
        };
        return resource.configs().stream()
                .flatMap(entry -> entry.synonyms().stream())
                .filter(synonym -> synonym.source() == source)
                .map(synonym -> new ConfigRecord()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setName(synonym.name())
                        .setValue(synonym.value()))
                .toList();
    }

    Map<ClientQuotaEntity, Map<String, Double>> quotas() {
        return client.await(
                client.admin().describeClientQuotas(ClientQuotaFilter.all()).entities(), "describe the quotas");
    }

    Collection<UserScramCredentialsDescription> users() {
        return client.await(client.admin().describeUserScramCredentials().all(), "describe the users")
                .values();
    }

    /** Returns all ACLs, or empty if the cluster has no authorizer. */
    Optional<Collection<AclBinding>> acls() {
        return ifAvailable(client.admin().describeAcls(AclBindingFilter.ANY).values(), "describe the ACLs");
    }

    /** Returns the delegation tokens, or empty if tokens are disabled, or are not shown on this listener. */
    Optional<List<DelegationToken>> tokens() {
        return ifAvailable(
                client.admin().describeDelegationToken().delegationTokens(), "describe the delegation tokens");
    }

    private <T> Optional<T> ifAvailable(KafkaFuture<T> request, String action) {
        try {
            return Optional.of(client.await(request, action));
        } catch (CommandFailure e) {
            return switch (Errors.forException(e.getCause())) {
                case SECURITY_DISABLED, DELEGATION_TOKEN_AUTH_DISABLED, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ->
                    Optional.empty();
                default -> throw e;
            };
        }
    }
}
