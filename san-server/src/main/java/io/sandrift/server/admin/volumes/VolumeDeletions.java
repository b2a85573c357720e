package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.sessions.Detachments;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Deletes a volume, into the trash or permanently, and removes its attachments. Calls block until
 * this server has applied the deletion.
 */
public final class VolumeDeletions implements DeletionRequests.Deletions {
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  private final Trash trash;
  private final Holds holds;
  private final ServedVolumes served;
  private final AccessLists access;
  private final Detachments detachments;
  private final Consumer<Volume> requireManageable;

  public VolumeDeletions(
      Trash trash,
      Holds holds,
      ServedVolumes served,
      AccessLists access,
      Detachments detachments,
      Consumer<Volume> requireManageable) {
    this.requireManageable = requireManageable;
    this.access = access;
    this.detachments = detachments;
    this.trash = trash;
    this.holds = holds;
    this.served = served;
  }

  @Override
  public void delete(
      Volume volume, boolean isFinal, boolean keepsSnapshots, boolean mayDisconnect) {
    requireManageable.accept(volume);
    if (!mayDisconnect) {
      detachments.requireNone(
          volume, "detach it first, or repeat with --disconnect (disconnect=true in a request)");
      holds.requireNone(volume, Hold.Kind.JOB);
    }
    if (!keepsSnapshots && trash.retention().isZero()) {
      trash.requireUnheld(volume);
    }
    if (!isFinal) {
      // A late write of an attached host could land after the volume is restored.
      detachments.detachAll(volume);
    }
    trash
        .delete(volume, isFinal, keepsSnapshots)
        .ifPresentOrElse(
            left -> {
              dropAttachments(access, left);
              served.awaitOnline(left, SETTLE_TIMEOUT);
            },
            () -> served.awaitGone(volume.id(), SETTLE_TIMEOUT));
  }

  /** Removes the attachments that were made while a volume was being deleted. */
  static void dropAttachments(AccessLists access, Volume deleted) {
    access.catchUp();
    for (Attachment attachment : access.of(deleted.id()).attachments().all()) {
      access.change(deleted.id(), list -> list.attached(all -> all.without(attachment)));
    }
  }
}
