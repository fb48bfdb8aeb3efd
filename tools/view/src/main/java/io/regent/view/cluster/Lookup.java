package io.regent.view.cluster;

/** The outcome of a request for one thing by its name. */
public enum Lookup {
    FOUND,
    ABSENT,
    /** It may exist: the part of the cluster that would know has not reported. */
    NOT_KNOWN
}
