package io.sandrift.server.iscsi.session;

import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.volume.text.Hashes;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a session (RFC 7143 clause 4.4.3).
 *
 * @param targetName the target's iSCSI name; null in a discovery session
 * @param tsih the target's part of the session identifier, 1 to 65535
 * @param connectionId the CID of its one connection
 * @param id twelve hexadecimal digits that name the session for people and between servers; the
 *     same at every server
 * @param user the authenticated CHAP name; null without authentication
 */
public record SessionIdentity(
    String initiatorName,
    Isid isid,
    @Nullable String targetName,
    int portalGroupTag,
    int tsih,
    int connectionId,
    String id,
    @Nullable String user) {

  private static final int ID_DIGITS = 12;

  /**
   * The id of an initiator port's session with a target: a hash over both names (the port's is the
   * initiator's with its ISID, RFC 7143 clause 4.4.1).
   */
  public static String idOf(String initiatorName, Isid isid, @Nullable String targetName) {
    String names =
        initiatorName.toLowerCase(Locale.ROOT)
            + ",i,0x"
            + isid
            + " "
            + (targetName == null ? "" : targetName.toLowerCase(Locale.ROOT));
    return Hashes.hex(names, ID_DIGITS / 2);
  }

  public boolean isDiscovery() {
    return targetName == null;
  }

  /** The nexus of a normal session. */
  public NexusId nexusId() {
    return new NexusId(initiatorName.toLowerCase(Locale.ROOT) + ",i,0x" + isid, portalGroupTag);
  }

  /**
   * Whether {@code other} has another CHAP user than this session. Always false if this session has
   * none.
   */
  public boolean isOfAnotherUserThan(SessionIdentity other) {
    return user != null && !user.equals(other.user);
  }

  /** Whether a login as {@code other} takes this session's place (RFC 7143 clause 6.3.5). */
  public boolean isReinstatedBy(SessionIdentity other) {
    return initiatorName.equals(other.initiatorName)
        && isid.equals(other.isid)
        && portalGroupTag == other.portalGroupTag
        && targetName != null
        && targetName.equals(other.targetName);
  }
}
