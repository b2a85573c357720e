package io.sandrift.server.monitoring.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.time.Instant;

/**
 * One login to an iSCSI target or the admin API that a server refused, as input for the audit log.
 *
 * @param address the client's, without its port
 * @param initiator empty if it gave no name
 * @param target an iSCSI name, or words such as {@code the admin API}; empty if it named none
 */
public record RefusedLogin(
    Instant at, String server, String address, String initiator, String target, String reason) {
  private static final int MAX_CHARACTERS = 300;

  public RefusedLogin {
    // The reason may quote text that the client sent.
    reason = Words.shortened(reason, MAX_CHARACTERS);
  }

  boolean isLike(RefusedLogin other) {
    return address.equals(other.address)
        && initiator.equals(other.initiator)
        && target.equals(other.target)
        && reason.equals(other.reason);
  }

  /** Returns the entry for a number of similar refusals, of which this refusal was the last. */
  ObjectNode entry(long count) {
    String disk = target.replace(VolumeName.TARGET_PREFIX, "");
    String summary =
        (count == 1 ? "login" : count + " logins")
            + (initiator.isEmpty() ? "" : " of " + initiator)
            + (disk.isEmpty() ? "" : " to " + disk)
            + " refused: "
            + reason;
    ObjectNode entry =
        AuditJson.event(AuditKind.LOGIN, at, server, "login refused", disk, summary)
            .put("outcome", "refused")
            .put("from", address)
            .put("detail", ControlCharacters.escapeLine(reason))
            .put("initiator", ControlCharacters.escapeLine(initiator))
            .put("count", count);
    if (target.startsWith(VolumeName.TARGET_PREFIX)) {
      entry.withArray("volumes").add(disk.split(":", 2)[0]);
    }
    return entry;
  }
}
