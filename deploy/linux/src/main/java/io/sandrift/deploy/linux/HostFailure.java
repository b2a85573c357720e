package io.sandrift.deploy.linux;

/** A step on a {@link Host} has failed. The message is for users. */
public final class HostFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isTemporary;

  private HostFailure(boolean isTemporary, String message) {
    super(message);
    this.isTemporary = isTemporary;
  }

  /** Something must change before a repeat can succeed. */
  public static HostFailure permanent(String message) {
    return new HostFailure(false, message);
  }

  /** A repeat may succeed. */
  public static HostFailure temporary(String message) {
    return new HostFailure(true, message);
  }

  public boolean isTemporary() {
    return isTemporary;
  }
}
