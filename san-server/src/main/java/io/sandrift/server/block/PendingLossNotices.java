package io.sandrift.server.block;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;

/**
 * Records which nexuses (iSCSI session identities) of a volume must still be notified of lost
 * writes. A host whose own server lost power returns with a new session, which learns of the loss
 * here. Nothing here blocks.
 */
public interface PendingLossNotices {

  /** Remembers nobody. */
  PendingLossNotices NONE =
      new PendingLossNotices() {
        @Override
        public CompletableFuture<?> addAll() {
          return completedFuture(null);
        }

        @Override
        public CompletableFuture<Boolean> isInheritedBy(String nexus, long losses) {
          return completedFuture(false);
        }

        @Override
        public void remove(String nexus, long losses) {}
      };

  /**
   * Notes that the nexus's host writes, and must be notified if the count of losses exceeds the
   * given one.
   */
  default void noteWriter(String nexus, long losses) {}

  /** Lists every nexus that hasn't logged out. To be done before a loss is counted. */
  CompletableFuture<?> addAll();

  /**
   * Whether the nexus's host has written and doesn't know of that many losses, or the nexus is
   * listed and its login replaces one that never logged out.
   */
  CompletableFuture<Boolean> isInheritedBy(String nexus, long losses);

  /**
   * Notes that the nexus knows of this many losses, or needs no notice. If saving that fails, it
   * may be notified once more.
   */
  void remove(String nexus, long losses);
}
