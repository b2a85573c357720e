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
        public CompletableFuture<Boolean> isInheritedBy(String nexus) {
          return completedFuture(false);
        }

        @Override
        public void remove(String nexus) {}
      };

  /** Lists every nexus that hasn't logged out. To be done before a loss is counted. */
  CompletableFuture<?> addAll();

  /** Whether the nexus is listed, and its login replaces one that never logged out. */
  CompletableFuture<Boolean> isInheritedBy(String nexus);

  /** The nexus has been told, or needn't be. If this fails, it may be told once more. */
  void remove(String nexus);
}
