package io.regent.controller.status;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A term of this node. Immutable.
 *
 * @param electedMs when it was elected
 * @param stagesMs how long each stage of the takeover took, in the order of the stages: elected, loaded, decided,
 *     committed, announced. Stages that it has not reached are missing
 */
public record PastTerm(int epoch, long electedMs, Map<String, Long> stagesMs) {
    public PastTerm {
        stagesMs = Collections.unmodifiableMap(new LinkedHashMap<>(stagesMs));
    }
}
