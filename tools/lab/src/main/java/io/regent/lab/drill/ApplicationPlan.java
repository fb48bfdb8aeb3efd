package io.regent.lab.drill;

import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Past;
import java.util.List;
import java.util.Optional;

/**
 * How applications use the cluster of a drill.
 *
 * @param profiles one for each application that runs during the drill
 * @param past what they have left in the cluster before
 */
record ApplicationPlan(List<ClientProfile> profiles, Optional<Past> past) {
    static final ApplicationPlan NONE = new ApplicationPlan(List.of(), Optional.empty());
}
