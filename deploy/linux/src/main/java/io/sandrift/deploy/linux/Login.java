package io.sandrift.deploy.linux;

import io.sandrift.volume.api.access.AttachmentView;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parameters with which a host logs in to a volume over iSCSI, except for the CHAP secret.
 *
 * @param portals in the order in which they are tried
 * @param chapUser empty without CHAP
 */
public record Login(
    String initiator,
    String target,
    String wwid,
    List<String> portals,
    boolean multipath,
    boolean readOnly,
    String chapUser) {

  private static final Pattern WORD = Pattern.compile("([\\w\\[][\\w.:\\[\\]-]*)?");

  /** These words become arguments of commands. */
  public Login {
    portals = List.copyOf(portals);
    if (!Stream.concat(Stream.of(initiator, target, wwid, chapUser), portals.stream())
        .allMatch(WORD.asMatchPredicate())) {
      throw new IllegalArgumentException("a name or portal of the attachment has odd characters");
    }
  }

  /**
   * Reads the API's answer. Paths of a multipath volume need their own servers; a single path
   * follows the group portal.
   */
  public static Login of(AttachmentView attachment) {
    List<String> group = attachment.addresses().groupPortals();
    return new Login(
        attachment.initiator(),
        attachment.target(),
        attachment.wwid(),
        attachment.multipath() || group.isEmpty() ? attachment.addresses().portals() : group,
        attachment.multipath(),
        attachment.readOnly(),
        Objects.requireNonNullElse(attachment.chapUser(), ""));
  }
}
