package io.sandrift.server.admin.sessions;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Detaches hosts from a volume and fences them, and refuses changes that are unsafe while a host is
 * attached.
 *
 * <p>Checking for sessions isn't enough: a host that is cut off has no session, but returns later
 * with its cache. Calls block.
 */
public final class Detachments {

  private final AccessLists lists;
  private final BiConsumer<Volume, Attachment> fence;

  /**
   * @param fence see {@link SessionTerminator#fence}
   */
  public Detachments(AccessLists lists, BiConsumer<Volume, Attachment> fence) {
    this.lists = lists;
    this.fence = fence;
  }

  /**
   * Ends the chosen attachments. Each stays until its fence is confirmed, so a repeated call
   * finishes the work.
   *
   * @throws Problem 503 if a write of their hosts may still land
   */
  public void detach(Volume volume, Predicate<Attachment> isChosen) {
    for (Attachment attachment : attachments(volume).stream().filter(isChosen).toList()) {
      lists.change(volume.id(), list -> list.attached(all -> all.detaching(attachment)));
      fence.accept(volume, attachment);
      lists.change(volume.id(), list -> list.attached(all -> all.without(attachment)));
    }
  }

  /** Detaches every host of the volume. */
  public void detachAll(Volume volume) {
    detach(volume, any -> true);
  }

  /**
   * @param advice what the user can do instead
   * @throws Problem 409 if the volume has attachments
   */
  public void requireNone(Volume volume, String advice) {
    List<String> hosts = attachments(volume).stream().map(Attachment::host).toList();
    if (!hosts.isEmpty()) {
      throw new Problem(
          409,
          "volume-in-use",
          "volume '%s' is attached to %s; %s"
              .formatted(volume.name(), Words.listed(hosts), advice));
    }
  }

  private List<Attachment> attachments(Volume volume) {
    lists.catchUp();
    return lists.of(volume.id()).attachments().all();
  }
}
