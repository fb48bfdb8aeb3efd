package io.regent.cli.acl;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableSetMultimap;
import io.regent.admin.acls.AclText;
import io.regent.admin.acls.Privilege;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that name operations, with the shortcuts of Kafka's tool. Filled by the command line; one thread. */
final class OperationOptions {
    private static final List<AclOperation> KNOWN =
            List.copyOf(EnumSet.complementOf(EnumSet.of(AclOperation.UNKNOWN, AclOperation.ANY)));

    @Option(
            names = {"-o", "--operation"},
            paramLabel = "OPERATION",
            converter = Names.class,
            completionCandidates = Names.class,
            description = "One of ${COMPLETION-CANDIDATES}; may be repeated.")
    private List<AclOperation> operations = new ArrayList<>();

    @Option(
            names = "--producer",
            description = "The operations of a producer on --topic, and on --transactional-id if given.")
    private boolean producer;

    @Option(names = "--consumer", description = "The operations of a consumer on --topic and --group.")
    private boolean consumer;

    /** Takes describe-configs, DESCRIBE_CONFIGS and DescribeConfigs alike. */
    static final class Names implements ITypeConverter<AclOperation>, Iterable<String> {
        @Override
        public AclOperation convert(String text) {
            return KNOWN.stream()
                    .filter(operation -> Nearest.edits(text, operation.name()) == 0)
                    .findFirst()
                    .orElseThrow(() ->
                            new TypeConversionException("'" + text + "' is not one of " + String.join(", ", this)));
        }

        @Override
        public Iterator<String> iterator() {
            return KNOWN.stream()
                    .map(operation -> operation.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                    .iterator();
        }
    }

    boolean isShortcut() {
        return producer || consumer;
    }

    boolean isGiven() {
        return isShortcut() || !operations.isEmpty();
    }

    /** The operations for each type of resource. Empty if none is given. */
    ImmutableSetMultimap<ResourceType, AclOperation> byType() {
        if (isShortcut() && !operations.isEmpty()) {
            throw new CommandFailure("give either --operation, or --producer and --consumer");
        }
        ImmutableSetMultimap.Builder<ResourceType, AclOperation> byType = ImmutableSetMultimap.builder();
        Stream.of(ResourceType.values()).forEach(type -> byType.putAll(type, operations));
        if (producer) {
            byType.putAll(ResourceType.TOPIC, AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE);
            byType.putAll(ResourceType.TRANSACTIONAL_ID, AclOperation.WRITE, AclOperation.DESCRIBE);
        }
        if (consumer) {
            byType.putAll(ResourceType.TOPIC, AclOperation.READ, AclOperation.DESCRIBE);
            byType.put(ResourceType.GROUP, AclOperation.READ);
        }
        return byType.build();
    }

    /** @throws CommandFailure unless the operations and the resources fit each other */
    List<Privilege> on(Set<ResourcePattern> resources) {
        if (!isGiven()) {
            throw new CommandFailure("give --producer, --consumer or --operation");
        }
        List<ResourceType> types =
                resources.stream().map(ResourcePattern::resourceType).toList();
        if ((isShortcut() && !types.contains(ResourceType.TOPIC))
                || (consumer && !types.contains(ResourceType.GROUP))) {
            throw new CommandFailure(consumer ? "--consumer needs --topic and --group" : "--producer needs --topic");
        }
        List<Privilege> privileges = new ArrayList<>();
        for (ResourcePattern resource : resources) {
            Set<AclOperation> wanted = byType().get(resource.resourceType());
            if (wanted.isEmpty()) {
                throw new CommandFailure((producer ? "--producer" : "--consumer") + " has no operation on "
                        + AclText.of(resource) + "; use --operation in a separate command");
            }
            Set<AclOperation> possible = Privilege.operationsOn(resource.resourceType());
            for (AclOperation operation : wanted) {
                if (operation != AclOperation.ALL && !possible.contains(operation)) {
                    throw new CommandFailure("there is no operation " + operation + " on " + AclText.of(resource)
                            + ", only " + Joiner.on(", ").join(possible));
                }
                privileges.add(new Privilege(operation, resource));
            }
        }
        return privileges;
    }
}
