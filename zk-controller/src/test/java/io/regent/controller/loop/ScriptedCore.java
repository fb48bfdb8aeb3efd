package io.regent.controller.loop;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.FollowUps;
import io.regent.controller.core.decision.NewReplicas;
import io.regent.controller.core.decision.TestFollowUps;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterDelta;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A core with simple decisions: it takes brokers as they are observed. Each shutdown request and each observation of
 * topics writes two commits, each followed by an announcement to broker 1.
 */
final class ScriptedCore implements Core {

    final List<Event> steps = new ArrayList<>();
    boolean throwing;
    /** What each of these decisions touches, besides what it writes. */
    Set<PartitionId> touched = Set.of();

    @Override
    public Decision step(ClusterImage now, Event event) {
        steps.add(event);
        if (throwing) {
            throw new IllegalStateException("an illegal state");
        }
        return switch (event) {
            case Event.ClusterLoaded elected -> decision(elected.loaded().edit().delta(), Optional.empty(), true);
            case Event.BrokersObserved observed -> {
                ImageEditor editor = now.edit();
                observed.brokers().forEach(editor::putBroker);
                yield decision(editor.delta(), Optional.empty(), false);
            }
            case ControllerRequests.Shutdown asked -> written(now);
            case Event.TopicsObserved observed -> written(now);
            default -> decision(now.edit().delta(), Optional.empty(), false);
        };
    }

    private static Decision decision(ClusterDelta delta, Optional<ControllerResponse> answer, boolean beginsTerm) {
        FollowUps none = TestFollowUps.NONE;
        return new Decision(delta, List.of(), answer, beginsTerm, none);
    }

    private Decision written(ClusterImage now) {
        return decision(
                now.edit().putOfflineReplicas(1, touched).delta(),
                Optional.of(new ControllerResponse.ShutdownProgress(Outcome.OK, PartitionSet.EMPTY)),
                false);
    }

    @Override
    public Iterator<Commit> commits(Decision decision) {
        if (decision.response().isEmpty()) {
            return Collections.emptyIterator();
        }
        return List.of(
                        new Commit(List.of(new Write.Ensure("/first")), announcement(decision), false),
                        new Commit(List.of(new Write.Ensure("/second")), announcement(decision), false))
                .iterator();
    }

    @Override
    public Announcements storedAnnouncement(Decision first) {
        return announcement(first);
    }

    @Override
    public Announcements controllerAnnouncement(Collection<BrokerRegistration> live) {
        return new Announcements(
                ClusterImage.of(live, List.of(), Set.of()),
                new TreeMap<>(),
                NewReplicas.NONE,
                new TreeMap<>(),
                new TreeMap<>());
    }

    private static Announcements announcement(Decision decision) {
        SortedMap<Integer, PartitionSet> metadata = new TreeMap<>();
        metadata.put(1, PartitionSet.EMPTY);
        return new Announcements(decision.image(), new TreeMap<>(), NewReplicas.NONE, new TreeMap<>(), metadata);
    }
}
