package io.sandrift.server.store.scrub;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of a store's scrub, as it is reported to administrators.
 *
 * @param doneBytes of the pass in progress; 0 if there is none
 * @param totalBytes the length of all extent files, with their holes
 * @param ended when the last complete pass ended; null if none has
 */
public record ScrubProgress(
    boolean isRunning,
    long doneBytes,
    long totalBytes,
    long bytesPerSecond,
    @Nullable Instant ended) {}
