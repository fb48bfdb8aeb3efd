package io.regent.it.storage.mishap;

/**
 * What happens to the files of a replica. An edit of a segment changes only its {@code .log}, unless its name says
 * otherwise. The <i>older copy</i> is that of the replica's directory when half of the records were written.
 */
enum Edit {
    REMOVE,
    REMOVE_WITH_INDEXES,
    /** Copies the files that were removed earlier to their old places. */
    PUT_BACK,
    EMPTY,
    /** Adds {@code .bak} to the name. */
    RENAME,
    /** Does what a text editor does when it saves a file. */
    APPEND_NEWLINE,
    FLIP_BIT,
    /** Overwrites the file with that of the older copy. */
    COPY_BACK,
    /** Replaces the directory with the older copy. */
    COPY_BACK_DIRECTORY,
    /** Adds the files that only the older copy has, as a second {@code rsync} without {@code --delete} leaves them. */
    COPY_TWICE,
    /** Moves the replica's directory out of the log directory. */
    MOVE_DIRECTORY,
    /** Makes reads of the file fail, until the scene ends that. */
    FAIL_READS;

    Step of(Segments segments) {
        return new Step(this, segments, Step.Replicas.LEADER, Step.Moment.USUAL);
    }

    /** Returns the step of an edit that concerns the whole directory. */
    Step step() {
        return of(Segments.EVERY);
    }
}
