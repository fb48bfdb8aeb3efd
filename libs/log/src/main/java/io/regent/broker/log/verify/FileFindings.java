package io.regent.broker.log.verify;

import java.nio.file.Path;

/** Takes what is found in the files of a log. Each message consists of whole sentences about its file. */
public interface FileFindings {
    /** Reports something that is unusual, but no damage. */
    void note(Path file, String message);

    void problem(Path file, String message);
}
