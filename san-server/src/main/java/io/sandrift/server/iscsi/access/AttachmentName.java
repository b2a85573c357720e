package io.sandrift.server.iscsi.access;

import io.sandrift.volume.catalog.VolumeName;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Creates and parses the iSCSI initiator names of attachments (grants that let one host use one
 * volume). Their form is {@code iqn.2026-11.io.sandrift:attachment.ID.MODE.HOST}. The id is random,
 * so no name is used twice. The mode is {@code rw} or {@code ro}. All methods also take the name of
 * a nexus (an iSCSI session's identity), which begins with its initiator's name.
 */
public final class AttachmentName {

  private static final String PREFIX = VolumeName.TARGET_PREFIX + "attachment.";
  private static final int ID_DIGITS = 16;
  private static final int MAX_HOST_CHARACTERS = 63;
  private static final SecureRandom RANDOM = new SecureRandom();

  private AttachmentName() {}

  static String create(String host, boolean isReadOnly) {
    return PREFIX
        + HexFormat.of().toHexDigits(RANDOM.nextLong())
        + (isReadOnly ? ".ro." : ".rw.")
        + host.substring(0, Math.min(host.length(), MAX_HOST_CHARACTERS)).replace('_', '-');
  }

  /** Returns the attachment's id; empty if the name is not an attachment's. */
  public static Optional<String> idOf(String name) {
    return name.startsWith(PREFIX) && name.length() > PREFIX.length() + ID_DIGITS
        ? Optional.of(name.substring(PREFIX.length(), PREFIX.length() + ID_DIGITS))
        : Optional.empty();
  }

  /**
   * Sandrift's own client is no host: it fills or reads a volume for hosts that may be anywhere.
   */
  public static boolean isOwnClient(String name) {
    return name.startsWith(VolumeName.TARGET_PREFIX) && idOf(name).isEmpty();
  }

  public static boolean isReadOnly(String name) {
    return name.startsWith(PREFIX) && name.startsWith(".ro.", PREFIX.length() + ID_DIGITS);
  }
}
