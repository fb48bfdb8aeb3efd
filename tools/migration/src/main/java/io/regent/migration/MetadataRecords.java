package io.regent.migration;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.regent.admin.disk.BrokerProperties;
import io.regent.broker.config.ListenerKey;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Feature;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.GroupConfigZnode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord.EntityData;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.Sanitizer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAclWithId;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Translates what ZooKeeper holds into KRaft's records. The same cluster always gives the same records, in the same
 * order. Pure.
 */
public final class MetadataRecords {
    /** The type of a group's configuration, which Kafka 3.9's classes do not know. */
    static final byte GROUP_RESOURCE = 32;

    /**
     * 4.3-IV0, which keeps older releases from starting. Their controller erases the eligible leader replicas of a
     * partition when a broker reports the directory of its replica.
     */
    static final short METADATA_VERSION = 30;

    static final String ELIGIBLE_LEADERS = "eligible.leader.replicas.version";

    private static final Set<String> QUOTAS = Set.of(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate",
            "connection_creation_rate");

    /**
     * As dynamic values these keys would hide the controller listener, and Kafka 4 takes advertised listeners only from
     * its properties.
     */
    private static final Set<String> LISTENER_LISTS =
            Set.of("listeners", "advertised.listeners", "listener.security.protocol.map");

    private final List<ApiMessage> records = new ArrayList<>();
    private final SortedMap<String, Map<String, String>> listenerSettings = new TreeMap<>();
    private final StepReport report;

    private MetadataRecords(StepReport report) {
        this.report = report;
    }

    /** @param decrypt gets a broker's settings, and leaves out the passwords that it cannot decrypt */
    public static MetadataRecords of(
            StoredCluster cluster, UnaryOperator<Map<String, String>> decrypt, StepReport report) {
        MetadataRecords result = new MetadataRecords(report);
        ClusterImage image = cluster.image();
        result.addFeature(MetadataVersion.FEATURE_NAME, METADATA_VERSION);
        result.addFeature(ELIGIBLE_LEADERS, (short) 1);
        image.features()
                .content()
                .ifPresent(features ->
                        features.active().forEach(feature -> result.addFeature(feature.key(), Feature.LEVEL)));
        image.topicNames().forEach(name -> result.addTopic(image.topic(name).orElseThrow()));
        result.addRegistrations(cluster.zxid());
        cluster.configs()
                .forEach((type, entities) ->
                        entities.forEach((name, config) -> result.addEntity(type, name, config, decrypt)));
        cluster.acls().forEach(result::addAcl);
        cluster.tokens().forEach(token -> result.records.add(new DelegationTokenData(token.information()).toRecord()));
        image.producerIds()
                .content()
                .filter(block -> block.last() >= 0)
                .ifPresent(block -> result.records.add(new ProducerIdsRecord()
                        .setBrokerId(-1)
                        .setBrokerEpoch(-1)
                        .setNextProducerId(block.last() + 1)));
        return result;
    }

    /** See {@link MinIsrConversion}. */
    public void unifyMinIsr(BrokerProperties old) {
        MinIsrConversion.unify(records, old, report);
    }

    public Snapshot snapshot() {
        return new Snapshot(records);
    }

    /**
     * By broker id, the dynamic settings that go into its properties, since Kafka 4 opens its listeners before it reads
     * them.
     */
    public SortedMap<String, Map<String, String>> listenerSettings() {
        return listenerSettings;
    }

    private void addFeature(String name, short level) {
        records.add(new FeatureLevelRecord().setName(name).setFeatureLevel(level));
    }

    /**
     * No broker runs, so no partition has a leader. Removing a leader raises the epochs, as under any controller.
     *
     * <p>KRaft takes a broker out of all ISRs when it registers, so that only the last member could lead. The members
     * are therefore eligible leader replicas (KIP-966). If none of them returns intact, KRaft elects the last known
     * leader whatever its disk holds, so one is named only where no other replica could be truncated.
     */
    private void addTopic(TopicImage topic) {
        Uuid id = new Uuid(topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
        records.add(new TopicRecord().setName(topic.name()).setTopicId(id));
        for (int number = 0; number < topic.partitionCount(); number++) {
            Replicas replicas = topic.assignment(number).replicas();
            PartitionState state = topic.state(number);
            int raise = state.hasLeader() ? 1 : 0;
            records.add(new PartitionRecord()
                    .setTopicId(id)
                    .setPartitionId(number)
                    .setReplicas(replicas.toList())
                    .setDirectories(Collections.nCopies(replicas.size(), DirectoryId.MIGRATING))
                    .setEligibleLeaderReplicas(
                            state.isr().filter(replicas::contains).toList())
                    .setLastKnownElr(replicas.size() == 1 ? replicas.toList() : List.of())
                    .setLeader(PartitionState.NO_LEADER)
                    .setLeaderRecoveryState((byte) state.recovery().code())
                    .setLeaderEpoch(state.leaderEpoch() + raise)
                    .setPartitionEpoch(state.version() + raise));
        }
        addSettings(
                ConfigResource.Type.TOPIC.id(), topic.name(), Kafka4Keys.ofTopic(topic.name(), topic.config(), report));
    }

    /** A broker stays eligible only if its clean-shutdown markers have the epoch of its last registration. */
    private void addRegistrations(long brokerEpoch) {
        records.addAll(snapshot()
                .all(PartitionRecord.class)
                .flatMap(partition -> partition.eligibleLeaderReplicas().stream())
                .distinct()
                .sorted()
                .map(id -> new RegisterBrokerRecord()
                        .setBrokerId(id)
                        .setBrokerEpoch(brokerEpoch)
                        .setRack(null)
                        .setFenced(true))
                .toList());
    }

    private void addEntity(
            EntityType type, String name, Map<String, String> config, UnaryOperator<Map<String, String>> decrypt) {
        String path = ConfigZnode.path(type, name);
        try {
            switch (type) {
                case BROKERS -> addBroker(name, config, decrypt.apply(config));
                case GROUPS ->
                    addSettings(
                            GROUP_RESOURCE, GroupConfigZnode.group(name, config), GroupConfigZnode.overrides(config));
                case USERS -> addUser(path, Splitter.on("/clients/").splitToList(name), config);
                case CLIENTS -> addQuotas(path, List.of(entity(ClientQuotaEntity.CLIENT_ID, name)), config);
                case IPS -> addQuotas(path, List.of(entity(ClientQuotaEntity.IP, name)), config);
                case TOPICS -> throw new IllegalStateException("The settings of topics are in the image");
            }
        } catch (IllegalArgumentException e) {
            // The exception's message is omitted because it may quote a credential.
            report.add(Problem.ZNODE_UNREADABLE, path);
        }
    }

    private void addBroker(String name, Map<String, String> stored, Map<String, String> decrypted) {
        boolean isDefault = name.equals(ConfigZnode.DEFAULT_ENTITY);
        String owner = isDefault ? "the defaults of all brokers" : "broker " + Integer.parseInt(name);
        Sets.difference(stored.keySet(), decrypted.keySet())
                .forEach(key -> report.add(Problem.PASSWORD_UNDECRYPTABLE, key + " in " + owner));
        Map<String, String> settings = Kafka4Keys.ofBroker(owner, decrypted, report);
        listenerSettings.put(name, Maps.filterKeys(settings, MetadataRecords::isNeededToListen));
        addSettings(
                ConfigResource.Type.BROKER.id(),
                isDefault ? "" : name,
                Maps.filterKeys(settings, key -> !LISTENER_LISTS.contains(key)));
    }

    private static boolean isNeededToListen(String key) {
        return LISTENER_LISTS.contains(key)
                || ListenerKey.parse(key).filter(ListenerKey::isSecurity).isPresent();
    }

    private void addSettings(byte type, String name, Map<String, String> settings) {
        settings.forEach((key, value) -> {
            if (Utils.utf8Length(value) > Short.MAX_VALUE) {
                report.add(
                        Problem.SETTING_INVALID, key + " of " + name + " (longer than " + Short.MAX_VALUE + " bytes)");
            } else {
                records.add(new ConfigRecord()
                        .setResourceType(type)
                        .setResourceName(name)
                        .setName(key)
                        .setValue(value));
            }
        });
    }

    /** @param names the user's name, followed by the client id if the znode belongs to a user's client */
    private void addUser(String path, List<String> names, Map<String, String> config) {
        EntityData user = entity(ClientQuotaEntity.USER, names.getFirst());
        if (names.size() > 1) {
            addQuotas(path, List.of(user, entity(ClientQuotaEntity.CLIENT_ID, names.getLast())), config);
            return;
        }
        addQuotas(path, List.of(user), Maps.filterKeys(config, key -> !ScramMechanism.isScram(key)));
        Maps.filterKeys(config, ScramMechanism::isScram).forEach((mechanism, text) -> {
            ScramCredential credential = ScramCredentialUtils.credentialFromString(text);
            records.add(new UserScramCredentialRecord()
                    .setName(Sanitizer.desanitize(names.getFirst()))
                    .setMechanism(ScramMechanism.forMechanismName(mechanism).type())
                    .setSalt(credential.salt())
                    .setStoredKey(credential.storedKey())
                    .setServerKey(credential.serverKey())
                    .setIterations(credential.iterations()));
        });
    }

    private static EntityData entity(String type, String znodeName) {
        return new EntityData()
                .setEntityType(type)
                .setEntityName(znodeName.equals(ConfigZnode.DEFAULT_ENTITY) ? null : Sanitizer.desanitize(znodeName));
    }

    private void addQuotas(String path, List<EntityData> entity, Map<String, String> config) {
        config.forEach((key, value) -> {
            if (QUOTAS.contains(key)) {
                records.add(
                        new ClientQuotaRecord().setEntity(entity).setKey(key).setValue(Double.parseDouble(value)));
            } else {
                report.add(Problem.NOT_MIGRATED, key + " in " + path);
            }
        });
    }

    /**
     * KRaft needs a unique id for each ACL. It is derived from the record's position, so that it is the same in each
     * run.
     */
    private void addAcl(AclBinding acl) {
        UUID id = UUID.nameUUIDFromBytes(Ints.toByteArray(records.size()));
        records.add(new StandardAclWithId(
                        new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                        StandardAcl.fromAclBinding(acl))
                .toRecord());
    }
}
