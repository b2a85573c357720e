package io.sandrift.server.iscsi.access;

/**
 * Thrown when a host can't be attached to a volume, because that conflicts with an existing
 * attachment.
 */
public final class AttachmentConflict extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the existing attachment is in the way. */
  public enum Reason {
    /** It is another host's, and one of the two is exclusive. */
    OTHER_HOST,
    /** It is this host's, with other properties. */
    DIFFERS,
    /** It is this host's, and its fence is not yet confirmed. */
    DETACHING
  }

  private final Reason reason;
  private final String holder;

  AttachmentConflict(Reason reason, String holder) {
    super(reason + ": " + holder);
    this.reason = reason;
    this.holder = holder;
  }

  public Reason reason() {
    return reason;
  }

  /** The host of the existing attachment. */
  public String holder() {
    return holder;
  }
}
