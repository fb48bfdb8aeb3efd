package io.regent.controller.loop;

import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.Commits;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import java.util.Collection;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Supplier;

/** Makes the decisions of one term: the {@link Controller}, or a test's replacement. */
public interface Core {

    Decision step(ClusterImage now, Event event);

    Iterator<Commit> commits(Decision decision);

    /** Announces what a term's first decision leaves as it is stored. */
    Announcements storedAnnouncement(Decision first);

    /** Announces the new controller to these brokers, before the cluster is loaded. */
    Announcements controllerAnnouncement(Collection<BrokerRegistration> live);

    interface Factory {
        Core of(Term term);
    }

    static Core of(Controller controller, Supplier<Set<String>> idleTopics) {
        return new Core() {
            @Override
            public Decision step(ClusterImage now, Event event) {
                return controller.step(now, event);
            }

            @Override
            public Iterator<Commit> commits(Decision decision) {
                return controller.commits(decision, Commits.isLargeFailover(decision) ? idleTopics.get() : Set.of());
            }

            @Override
            public Announcements storedAnnouncement(Decision first) {
                return controller.storedAnnouncement(first);
            }

            @Override
            public Announcements controllerAnnouncement(Collection<BrokerRegistration> live) {
                return controller.controllerAnnouncement(live);
            }
        };
    }
}
