package io.regent.cli.acl;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.acls.Privilege;
import io.regent.admin.common.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Option;

/** The options that name the resources of ACLs. Filled by the command line; one thread. */
final class ResourceOptions {
    @Option(
            names = {"-t", "--topic"},
            paramLabel = "NAME",
            description = "A topic, or '*' for all. Each kind of resource may be repeated.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "A group.")
    private List<String> groups = new ArrayList<>();

    @Option(names = "--transactional-id", paramLabel = "ID", description = "A transactional id.")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster", description = "The cluster itself.")
    private boolean cluster;

    @Option(names = "--delegation-token", paramLabel = "ID", description = "A delegation token.")
    private List<String> tokens = new ArrayList<>();

    @Option(
            names = "--user-principal",
            paramLabel = "TYPE:NAME",
            description = "An owner of delegation tokens, as a resource.")
    private List<String> owners = new ArrayList<>();

    @Option(names = "--prefix", description = "Take the names of all these resources as prefixes.")
    private boolean prefix;

    Set<ResourcePattern> patterns() {
        Set<ResourcePattern> patterns = new LinkedHashSet<>();
        ImmutableMap.of(
                        ResourceType.TOPIC,
                        topics,
                        ResourceType.GROUP,
                        groups,
                        ResourceType.TRANSACTIONAL_ID,
                        transactionalIds,
                        ResourceType.DELEGATION_TOKEN,
                        tokens,
                        ResourceType.USER,
                        owners)
                .forEach((type, names) -> names.forEach(name -> patterns.add(
                        new ResourcePattern(type, name, prefix ? PatternType.PREFIXED : PatternType.LITERAL))));
        if (patterns.stream().anyMatch(pattern -> pattern.name().isEmpty())) {
            throw new CommandFailure("the name of a resource is empty; '*' stands for all");
        }
        if (prefix && patterns.isEmpty()) {
            throw new CommandFailure("--prefix needs a name, as in --topic orders- --prefix");
        }
        if (cluster) {
            patterns.add(Privilege.CLUSTER);
        }
        return patterns;
    }

    /** At least one pattern, and only such that a resource can match. */
    Set<ResourcePattern> requiredPatterns() {
        Set<ResourcePattern> patterns = patterns();
        if (patterns.isEmpty()) {
            throw new CommandFailure("name a resource, such as --topic NAME, --group NAME or --cluster");
        }
        for (ResourcePattern pattern : patterns) {
            String name = pattern.name();
            if (Privilege.isWildcard(pattern)) {
                continue;
            }
            if (name.endsWith("*")) {
                throw new CommandFailure(
                        "'" + name
                                + "' would match only a literal asterisk; give the beginning of the names with --prefix, or '*' alone without it");
            }
            if (pattern.resourceType() == ResourceType.TOPIC && !name.matches(Topic.LEGAL_CHARS + "+")) {
                throw new CommandFailure("no topic can be named '" + name + "'; repeat --topic for several");
            }
            if (pattern.resourceType() == ResourceType.USER && !name.contains(":")) {
                throw new CommandFailure("--user-principal needs a type, as in User:" + name);
            }
        }
        return patterns;
    }
}
