package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The attachment of a volume to a host, with all that the host needs to log in but its secret.
 *
 * @param contact only in lists
 */
@AnswerOf({"PUT /v1/volumes/{name}/attachments/{host}"})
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

  /** Where the host reaches the cluster now. */
  public record Addresses(
      List<String> adminUrls, List<String> groupPortals, List<String> portals) {}

  /** The host's sessions. */
  public record Contact(int sessions, @Nullable Long silentMillis, @Nullable Instant lastHeard) {}

  /** Null unless the attachment is from a list, and its host has a session. */
  public @Nullable Long silentMillis() {
    return contact == null ? null : contact.silentMillis();
  }
}
