package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The attachment of a volume to a host, with all that the host needs to log in but its secret.
 *
 * @param initiator the name to log in with; never used again
 * @param wwid the disk's identifier, as Linux shows it in sysfs
 * @param chapUser present if the attachment has a secret
 * @param contact only in lists
 */
public record AttachmentView(
    String volume,
    String host,
    OpenEnum<State> state,
    boolean exclusive,
    boolean readOnly,
    Instant created,
    String initiator,
    String target,
    int lun,
    String wwid,
    boolean multipath,
    @Nullable String chapUser,
    @JsonUnwrapped Addresses addresses,
    @JsonUnwrapped @Nullable Contact contact) {

  /** An attachment is detaching until its fence is confirmed. */
  public enum State {
    ATTACHED,
    DETACHING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Where the host reaches the cluster now.
   *
   * @param adminUrls the shared admin addresses, and those of up to three running servers
   * @param groupPortals portals that move between servers
   * @param portals the portals of the servers that run
   */
  public record Addresses(
      List<String> adminUrls, List<String> groupPortals, List<String> portals) {}

  /**
   * The host's sessions.
   *
   * @param sessions in lists only
   * @param silentMillis time since the host last sent anything; in lists, if it has a session
   */
  public record Contact(int sessions, @Nullable Long silentMillis, @Nullable Instant lastHeard) {}

  /** Null unless the attachment is from a list, and its host has a session. */
  public @Nullable Long silentMillis() {
    return contact == null ? null : contact.silentMillis();
  }
}
