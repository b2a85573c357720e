package io.sandrift.server.block;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;

/**
 * The nexuses of a volume that are yet to hear of lost writes. A host whose own server lost power
 * comes back with a new session, which learns of the loss here. Nothing here blocks.
 */
public interface OwedNotices {

  /** Remembers nobody. */
  OwedNotices NONE =
      new OwedNotices() {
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

  /** The nexus's host writes, and is owed a notice of all losses beyond that many. */
  default void noteWriter(String nexus, long losses) {}

  /** Lists every nexus that hasn't logged out. To be done before a loss is counted. */
  CompletableFuture<?> addAll();

  /**
   * Whether the nexus's host has written and doesn't know of that many losses, or the nexus is
   * listed and its login replaces one that never logged out.
   */
  CompletableFuture<Boolean> isInheritedBy(String nexus, long losses);

  /**
   * The nexus has been told of that many losses, or needn't be. If this fails, it may be told once
   * more.
   */
  void remove(String nexus, long losses);
}
