package io.sandrift.acceptance;

/** The cache modes in which the suites of kills and of snapshots run. */
public final class CacheModes {
  public static final String WRITE_THROUGH = "write-through";
  public static final String WRITE_BACK = "write-back";

  private CacheModes() {}

  /** Write-through in even rounds, and write-back in odd ones. */
  public static String inTurn(long round) {
    return round % 2 == 0 ? WRITE_THROUGH : WRITE_BACK;
  }

  /**
   * Changes a volume's mode.
   *
   * @param admin HOST:PORT of any server's admin API
   */
  public static void set(String admin, String volume, String mode) {
    Sandrift.runHere(admin, 0, "volume set " + volume + " --cache-mode " + mode);
  }
}
