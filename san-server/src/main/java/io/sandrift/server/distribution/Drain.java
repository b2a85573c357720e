package io.sandrift.server.distribution;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of a server's drain: its sessions are being moved away, or it is empty and takes no new
 * ones.
 *
 * @param by the requester; empty if unknown
 * @param emptied when the server was seen to have no sessions; null while it has some, or hasn't
 *     reported yet
 * @param isRemoval whether the server leaves for good, so that the cluster doesn't wait for its
 *     replicas
 * @param maintenanceUntil when it ends by itself; null unless it is a {@link Maintenance}
 */
public record Drain(
    Instant since,
    String by,
    @Nullable Instant emptied,
    boolean isRemoval,
    @Nullable Instant maintenanceUntil) {

  /** Creates the drain of a server that is expected to return. */
  public Drain(Instant since, String by, @Nullable Instant emptied) {
    this(since, by, emptied, false, null);
  }
}
