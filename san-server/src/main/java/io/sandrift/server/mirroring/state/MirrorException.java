package io.sandrift.server.mirroring.state;

/** Thrown when a step of mirroring isn't possible. The message says why, and what to do. */
@SuppressWarnings("AnnotateFormatMethod") // The annotation would need one more library.
public final class MirrorException extends RuntimeException {

  public enum Reason {
    NOT_FOUND,
    INVALID,

    /** The request fails until an administrator acts. */
    REFUSED,

    /** The standby is still copying the point that the request needs. */
    CATCHING_UP,

    /** The same request may succeed later. */
    UNAVAILABLE,

    /** Another server or command has changed the mirror, and this step is no longer wanted. */
    SUPERSEDED
  }

  private final Reason reason;

  public MirrorException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public MirrorException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public static MirrorException refused(String format, Object... arguments) {
    return new MirrorException(Reason.REFUSED, format.formatted(arguments));
  }

  /** For a read or a write that a new login would not fix, such as one on a full disk. */
  public static MirrorException refusedIo(String reason) {
    return refused("%s", reason);
  }

  public static MirrorException invalid(String format, Object... arguments) {
    return new MirrorException(Reason.INVALID, format.formatted(arguments));
  }

  public static MirrorException unavailable(String format, Object... arguments) {
    return new MirrorException(Reason.UNAVAILABLE, format.formatted(arguments));
  }

  public static MirrorException noPoint(Mirror mirror) {
    return new MirrorException(
        Reason.NOT_FOUND,
        "mirror '%1$s' has no such recovery point here; 'sandrift mirror status %1$s' shows all"
            .formatted(mirror.name()));
  }

  public static MirrorException superseded(String mirror) {
    return new MirrorException(
        Reason.SUPERSEDED,
        "another command or server has just changed mirror '" + mirror + "'; repeat");
  }

  public Reason reason() {
    return reason;
  }
}
