package io.sandrift.volume.api.backups;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bucket or a directory that holds backups.
 *
 * @param immutableSeconds for how long new backups are locked at least; null if they aren't
 * @param asOf the time as of which the target is read; null for its present state
 * @param lastError why the last collection failed
 * @param warnings null except in the answer to adding the target
 */
public record BackupTargetView(
    String name,
    String url,
    String endpoint,
    boolean encrypted,
    boolean writable,
    @Nullable Long immutableSeconds,
    @Nullable Instant asOf,
    @Nullable String lastError,
    @Nullable List<String> warnings) {}
