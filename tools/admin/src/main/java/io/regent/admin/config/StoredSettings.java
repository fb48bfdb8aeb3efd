package io.regent.admin.config;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.Background;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Document;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.cluster.ClusterZnodes;
import io.regent.zk.cluster.EntityConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;

/** Reads and deletes the settings of stopped brokers in ZooKeeper, since one may prevent their start. One thread. */
public record StoredSettings(OperatedCluster cluster) {

    /** What a deletion does, as text and as JSON. */
    public record Deletion(List<String> lines, Document document) {}

    /** Whether no broker of the scope is registered. A running broker must validate each change itself. */
    public boolean isStopped(ConfigScope scope) {
        ClusterZnodes znodes = new ClusterZnodes(cluster.session());
        return await(znodes.kraftController()).isEmpty()
                && await(znodes.brokers()).stream()
                        .noneMatch(broker -> scope.brokerId().orElse(broker.id()) == broker.id());
    }

    /** Returns the scope of all brokers, and that of each broker which has a znode for its settings. */
    public List<ConfigScope> scopes() {
        Stream<ConfigScope> brokers = await(configs().all(EntityType.BROKERS)).keySet().stream()
                .map(Ints::tryParse)
                .filter(Objects::nonNull)
                .sorted()
                .map(ConfigScope::broker);
        return Stream.concat(Stream.of(ConfigScope.ALL_BROKERS), brokers).toList();
    }

    /** As a broker does, it hides passwords and the values of unknown keys. */
    public ScopeSettings read(ConfigScope scope) {
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        await(configs().read(EntityType.BROKERS, entity(scope))).forEach((key, value) -> {
            boolean isHidden = !SecretKeys.isDefined(key) || SecretKeys.isSecret(key);
            entries.add(new DescribeConfigsResourceResult()
                    .setName(key)
                    .setValue(isHidden ? null : value)
                    .setIsSensitive(isHidden)
                    .setConfigSource(scope.origin().id()));
        });
        return new ScopeSettings(scope, entries);
    }

    /** Deletes the keys, or only says what that would do. It fails if one of them is not set. */
    public Deletion delete(ConfigScope scope, List<String> keys, boolean executes) {
        ScopeSettings current = read(scope);
        keys.forEach(key -> Reconfiguration.requireSet(current, key));
        SettingEdits edits = new SettingEdits(scope, Maps.toMap(keys, key -> Optional.empty()), List.of(current));
        List<String> warnings = new ArrayList<>(
                List.of("the values that apply instead are unknown, and are not checked until the next start"));
        if (DefaultRetention.dependsOn(edits.wanted().keySet())) {
            warnings.add("an unknown number of records may be deleted then, if those values keep less");
        }
        if (executes) {
            await(configs()
                    .change(
                            EntityType.BROKERS,
                            entity(scope),
                            stored -> Maps.filterKeys(stored, key -> !keys.contains(key))));
        }
        List<String> lines = new ArrayList<>(
                List.of((executes ? "Deleted" : "Would delete") + " in ZooKeeper, for " + scope.title() + ":"));
        keys.forEach(key -> lines.add("  " + key + ": "
                + current.from(scope.origin(), key).orElseThrow().text(key)));
        warnings.forEach(warning -> lines.add("  warning: " + warning));
        return new Deletion(
                lines,
                scope.document()
                        .with("changes", edits.documents())
                        .with("recordsAtRisk", Map.of())
                        .with("warnings", warnings));
    }

    private EntityConfigs configs() {
        return new EntityConfigs(cluster.session());
    }

    private static String entity(ConfigScope scope) {
        return scope.origin() == Origin.ALL_BROKERS ? ConfigZnode.DEFAULT_ENTITY : scope.name();
    }

    private <T> T await(CompletableFuture<T> call) {
        try {
            return cluster.await(call);
        } catch (CompletionException e) {
            throw new CommandFailure(Background.reason(e), e);
        }
    }
}
