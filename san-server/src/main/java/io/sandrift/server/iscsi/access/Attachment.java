package io.sandrift.server.iscsi.access;

import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A grant that lets one host use one volume, as made by a platform such as Kubernetes. It has its
 * own initiator name, which is never reused, so that detaching can fence the host permanently.
 *
 * @param host the name that the platform knows the machine by
 * @param exclusive whether no other host may be attached meanwhile
 * @param sealedSecret its CHAP secret, encrypted; null if the volume's usual authentication applies
 * @param detaching whether its fence has begun: it can't log in, but its writes may still land
 */
public record Attachment(
    String host,
    String initiator,
    boolean exclusive,
    @Nullable String sealedSecret,
    Instant created,
    boolean detaching) {

  private static final Pattern HOST = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,251}[a-z0-9])?");

  public Attachment {
    requireHost(host);
    Objects.requireNonNull(created, "created");
    if (AttachmentName.idOf(initiator).isEmpty()) {
      throw new IllegalArgumentException("'" + initiator + "' is no attachment's initiator name");
    }
  }

  /**
   * Creates an attachment with a new initiator name, and without a secret.
   *
   * @throws IllegalArgumentException if no host can have that name
   */
  public static Attachment create(String host, boolean exclusive, boolean readOnly, Instant now) {
    return new Attachment(
        host, AttachmentName.create(requireHost(host), readOnly), exclusive, null, now, false);
  }

  public String id() {
    return AttachmentName.idOf(initiator).orElseThrow();
  }

  /** The name under which the host proves its secret. */
  public String chapUser() {
    return "attachment-" + id();
  }

  public boolean readOnly() {
    return AttachmentName.isReadOnly(initiator);
  }

  Attachment withSecret(@Nullable String sealed) {
    return new Attachment(host, initiator, exclusive, sealed, created, detaching);
  }

  Attachment beingDetached() {
    return new Attachment(host, initiator, exclusive, sealedSecret, created, true);
  }

  private static String requireHost(String host) {
    if (!HOST.matcher(host).matches()) {
      throw new IllegalArgumentException(
          "host name '"
              + Words.shortened(host, 60)
              + "' is not 1 to 253 letters, digits and inner dots, hyphens or underscores");
    }
    return host;
  }
}
