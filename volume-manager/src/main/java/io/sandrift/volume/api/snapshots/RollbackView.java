package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The result of rolling a volume back to a snapshot.
 *
 * @param damaged whether that snapshot may have lost data
 * @param before the snapshot of the state before the rollback; null if none was taken
 */
public record RollbackView(
    @Schema(ref = "VolumeName") String volume,
    @Schema(ref = "SnapshotName") String to,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean damaged,
    @Nullable SnapshotView before) {}
