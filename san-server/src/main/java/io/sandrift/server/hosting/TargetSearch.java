package io.sandrift.server.hosting;

import io.sandrift.server.hosting.fencing.LoginZnodes;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.volume.catalog.VolumeName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Looks up in ZooKeeper a target or an attachment that an initiator asks for and this server
 * doesn't know yet. It may have been created through another server a moment ago. Safe for all
 * threads; nothing here blocks.
 */
public final class TargetSearch {

  /**
   * Maximum concurrent searches, as unauthenticated clients can request any name. Further logins
   * are told to try again.
   */
  static final int MAX_IN_FLIGHT = 32;

  private final Function<VolumeName, CompletableFuture<Void>> catchUp;
  private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);

  public TargetSearch(AccessLists access, Hosting hosting) {
    this(name -> access.caughtUp().thenCompose(synced -> hosting.catchUp(name)));
  }

  TargetSearch(Function<VolumeName, CompletableFuture<Void>> catchUp) {
    this.catchUp = catchUp;
  }

  /**
   * Completes with true when the target and its access list are current or don't exist, and with
   * false if that stays unknown. Never fails.
   */
  public CompletableFuture<Boolean> search(String target) {
    int snapshot = target.indexOf(':', VolumeName.TARGET_PREFIX.length());
    Optional<VolumeName> volume =
        VolumeName.ofTarget(snapshot < 0 ? target : target.substring(0, snapshot));
    if (volume.isEmpty() || !permits.tryAcquire()) {
      return CompletableFuture.completedFuture(volume.isEmpty());
    }
    return catchUp
        .apply(volume.get())
        .whenComplete((done, failure) -> permits.release())
        .handle((done, failure) -> failure == null)
        .completeOnTimeout(false, LoginZnodes.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
