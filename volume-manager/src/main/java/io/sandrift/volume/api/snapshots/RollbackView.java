package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.AnswerOf;
import org.jspecify.annotations.Nullable;

/**
 * The result of rolling a volume back to a snapshot.
 *
 * @param damaged whether that snapshot may have lost data
 * @param before the snapshot of the state before the rollback; null if none was taken
 */
@AnswerOf("POST /v1/snapshots/{snapshot}/rollback")
public record RollbackView(
    String volume,
    String to,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean damaged,
    @Nullable SnapshotView before) {}
