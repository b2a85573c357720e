package io.sandrift.volume.api.snapshots;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a list of snapshots, or the snapshots that a request has taken.
 *
 * @param total how many there are on all pages; null for those just taken
 * @param next the parameter {@code after} of the next page; null on the last
 */
@AnswerOf({"GET /v1/snapshots", "POST /v1/snapshots"})
public record SnapshotList(
    List<SnapshotView> snapshots, @Nullable Integer total, @Nullable String next) {}
