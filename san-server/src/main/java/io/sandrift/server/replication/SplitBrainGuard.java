package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells replication how to behave in a network split, where running servers cannot reach each
 * other. One side of the split keeps serving, and the others yield their partitions to it.
 * Thread-safe; no method blocks.
 */
public interface SplitBrainGuard {
  /** For a server that never yields. */
  SplitBrainGuard NONE = (server, volume) -> CompletableFuture.completedFuture(null);

  /**
   * Completes when this server may take another out of a volume's in-sync sets. On a side that
   * yields, that lasts until the other side has taken this server out, or the split has ended.
   */
  CompletableFuture<?> beforeRemoving(ServerId server, VolumeId volume);

  /** Whether this server pauses so often that its copies that are out of sync should stay out. */
  default boolean keepsPausing() {
    return false;
  }

  /** Whether {@link #yieldsTo} and {@link #handsOverTo} are worth asking. */
  default boolean yieldsToAny() {
    return false;
  }

  /**
   * Whether this server should leave the in-sync sets that it shares with that one.
   *
   * @param volume null to ask about all volumes at once
   */
  default boolean yieldsTo(ServerId server, @Nullable VolumeId volume) {
    return false;
  }

  /** Whether that server should lead the volume's partitions in place of this one. */
  default boolean handsOverTo(ServerId server, VolumeId volume) {
    return yieldsTo(server, volume);
  }

  /**
   * Whether this server's replicas send nothing there. Over a link that carries only small
   * messages, their leases would keep the other side from taking over.
   */
  default boolean isCutFrom(ServerId server) {
    return false;
  }
}
