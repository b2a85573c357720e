package io.sandrift.volume.catalog;

/**
 * Thrown when a volume's state forbids a change, for example because it is protected or deleted.
 * The message says what to do.
 */
public final class VolumeRefusedException extends RuntimeException {
  public enum Reason {
    /** The volume doesn't exist any more, or isn't in the trash. */
    GONE,
    DELETED,
    INCOMPLETE,
    PROTECTED,
    NAME_TAKEN
  }

  private final Reason reason;

  public VolumeRefusedException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
