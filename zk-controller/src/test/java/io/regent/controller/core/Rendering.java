package io.regent.controller.core;

import com.google.common.base.CaseFormat;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.StopReplica;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats commits and responses like the lines of scenario files. */
final class Rendering {

    private Rendering() {}

    static List<String> writes(List<Commit> commits) {
        return commits.stream()
                .flatMap(commit -> commit.writes().stream())
                .filter(write -> !(write instanceof Write.Require))
                .map(Rendering::write)
                .toList();
    }

    private static String write(Write write) {
        String kind = CaseFormat.UPPER_CAMEL.to(
                CaseFormat.LOWER_HYPHEN, write.getClass().getSimpleName());
        String version = write instanceof Write.Set set && set.expectedVersion() != Write.ANY_VERSION
                ? " version " + set.expectedVersion()
                : "";
        return kind + " " + write.path() + version;
    }

    static List<String> announcements(List<Commit> commits) {
        return commits.stream()
                .flatMap(commit -> announcements(commit.announcements()).stream())
                .toList();
    }

    private static List<String> announcements(Announcements announcements) {
        List<String> lines = new ArrayList<>();
        announcements.leaderAndIsr().forEach((broker, set) -> {
            if (!set.isEmpty()) {
                lines.add(broker + " LeaderAndIsr" + names(broker, set, announcements));
            }
        });
        announcements.stopReplicas().forEach((broker, list) -> lines.add(broker + " StopReplica" + stops(list)));
        announcements
                .updateMetadata()
                .forEach((broker, set) -> lines.add(broker + " UpdateMetadata" + leaders(set, announcements)));
        return lines;
    }

    private static String names(int broker, PartitionSet set, Announcements announcements) {
        List<String> names = new ArrayList<>();
        set.forEach(p -> names.add(p + (announcements.newReplicas().on(broker).contains(p) ? "(new)" : "")));
        return joined(names);
    }

    private static String stops(List<StopReplica> stops) {
        return joined(stops.stream()
                .map(s -> s.partition() + (s.delete() ? "(delete)" : "(epoch " + s.leaderEpoch() + ")"))
                .toList());
    }

    private static String leaders(PartitionSet set, Announcements announcements) {
        List<String> names = new ArrayList<>();
        set.forEach(p -> {
            int leader = announcements.image().isBeingDeleted(p.topic())
                    ? Announcements.LEADER_DURING_DELETE
                    : announcements.image().state(p).leader();
            names.add(p + ":" + leader);
        });
        return joined(names);
    }

    private static String joined(List<String> words) {
        return words.stream().map(word -> " " + word).collect(Collectors.joining());
    }

    static String query(BrokerQuery query) {
        return switch (query) {
            case BrokerQuery.Settings settings -> settings.brokerId() + " Settings";
            case BrokerQuery.LogEnds ends ->
                ends.brokerId() + " LogEnds"
                        + joined(ends.questions().entrySet().stream()
                                .map(each -> each.getKey() + "(epoch "
                                        + each.getValue().leaderEpoch()
                                        + (each.getValue().limit() == LogQuestion.NO_LIMIT
                                                ? ""
                                                : ", below " + each.getValue().limit())
                                        + ")")
                                .toList());
        };
    }

    static List<String> known(KnownBrokers known) {
        return known.brokers().entrySet().stream()
                .map(each -> each.getKey() + ":" + each.getValue().epoch())
                .toList();
    }

    /** The parts of a response that scenarios check. */
    static String answer(ControllerResponse answer) {
        return switch (answer) {
            case ControllerResponse.TopicsCreated created ->
                created.topics().stream()
                        .map(t -> t.name() + " " + t.outcome().error())
                        .collect(Collectors.joining(", "));
            case ControllerResponse.PartitionsCreated created ->
                created.topics().entrySet().stream()
                        .map(e -> e.getKey() + " " + e.getValue().error())
                        .collect(Collectors.joining(", "));
            case ControllerResponse.TopicsDeleted deleted ->
                deleted.topics().stream()
                        .map(t -> (t.name().isEmpty() ? t.id() : t.name()) + " "
                                + t.outcome().error())
                        .collect(Collectors.joining(", "));
            case ControllerResponse.LeadersElected elected ->
                elected.partitions().entrySet().stream()
                        .map(e -> e.getKey() + " " + e.getValue().error())
                        .collect(Collectors.joining(", "));
            case ControllerResponse.ReassignmentsAltered altered ->
                altered.partitions().entrySet().stream()
                        .map(e -> e.getKey() + " " + e.getValue().error())
                        .collect(Collectors.joining(", "));
            case ControllerResponse.ReassignmentsListed listed ->
                listed.partitions().entrySet().stream()
                        .map(e -> e.getKey() + " " + e.getValue().replicas() + " adding "
                                + e.getValue().adding() + " removing "
                                + e.getValue().removing())
                        .collect(Collectors.joining(", "));
            case ControllerResponse.PartitionsAltered altered ->
                altered.outcome().isOk()
                        ? altered.partitions().stream().map(Rendering::altered).collect(Collectors.joining(", "))
                        : altered.outcome().error().toString();
            case ControllerResponse.ProducerIdsAllocated allocated ->
                allocated.outcome().isOk()
                        ? allocated.block().first() + " to " + allocated.block().last()
                        : allocated.outcome().error().toString();
            case ControllerResponse.FeaturesUpdated updated ->
                updated.features().toString();
            case ControllerResponse.DisablingProgress progress ->
                progress.obstacle().toString();
            case ControllerResponse.ShutdownProgress progress -> {
                List<String> remaining = new ArrayList<>();
                progress.remaining().forEach((PartitionId p) -> remaining.add(p.toString()));
                yield progress.outcome().error() + " remaining " + remaining;
            }
        };
    }

    private static String altered(ControllerResponse.AlteredPartition altered) {
        String state = altered.outcome().isOk()
                ? " isr " + altered.state().isr() + " partition epoch "
                        + altered.state().version()
                : "";
        return altered.topic() + "-" + altered.partition() + " "
                + altered.outcome().error() + state;
    }
}
