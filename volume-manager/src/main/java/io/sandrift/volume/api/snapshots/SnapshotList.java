package io.sandrift.volume.api.snapshots;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a list of snapshots, or the snapshots that a request has taken.
 *
 * @param total how many there are on all pages; null for those just taken
 * @param next the parameter {@code after} of the next page; null on the last
 */
public record SnapshotList(
    List<SnapshotView> snapshots, @Nullable Integer total, @Nullable String next) {}
