package io.sandrift.volume.api.backups;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A standby volume, which applies each new backup of another volume.
 *
 * @param backup the id of the backup that it holds; null before the first is complete
 * @param taken when that backup was made
 * @param behind why it lacks its source's latest data
 * @param lastError why its last update failed
 * @param warnings null except in the answer to a promotion
 */
public record StandbyView(
    String volume,
    String target,
    @Nullable String backup,
    @Nullable Instant taken,
    @Nullable String behind,
    @Nullable String lastError,
    @Nullable List<String> warnings) {}
