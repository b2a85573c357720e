package io.sandrift.server.hosting.fencing;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Coalesces the checks that concurrent logins to one iSCSI target need, so that they share one run.
 * The check, in {@link AbandonedLogins}, fences the sessions that hosts may have abandoned. Each
 * login gets the result of a check that began after it asked, and only one check runs at a time.
 * Safe for all threads.
 */
final class SharedLoginCheck {

  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private boolean hasLastBegun = true;

  /**
   * @param check doesn't block, and has a deadline; not called if another is waiting to begin
   */
  synchronized CompletableFuture<Void> join(Supplier<CompletableFuture<Void>> check) {
    if (hasLastBegun) {
      hasLastBegun = false;
      last = last.exceptionally(failure -> null).thenCompose(ended -> begin(check));
    }
    return last.copy();
  }

  private synchronized CompletableFuture<Void> begin(Supplier<CompletableFuture<Void>> check) {
    hasLastBegun = true;
    return check.get();
  }
}
