package io.regent.admin.replicas;

import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;

/** A position in an input, for messages. Lines and columns count from 1. */
record Place(String file, int line, int column) {
    CommandFailure failure(String reason) {
        return new CommandFailure(Printable.of(file + ", " + position() + ": " + reason));
    }

    String position() {
        return "line " + line + ", column " + column;
    }
}
