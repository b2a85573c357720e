package io.sandrift.server.store.index;

/**
 * The sizes of some compressed stripe units.
 *
 * @param plainBytes what they would take without compression; at least {@code storedBytes}
 * @param storedBytes what they take; 0 only if there are none
 */
public record Savings(long plainBytes, long storedBytes) {
  public static final Savings NONE = new Savings(0, 0);

  public boolean isAny() {
    return storedBytes > 0;
  }

  public long savedBytes() {
    return plainBytes - storedBytes;
  }

  public Savings plus(Savings other) {
    return new Savings(plainBytes + other.plainBytes, storedBytes + other.storedBytes);
  }

  Savings minus(Savings other) {
    return new Savings(plainBytes - other.plainBytes, storedBytes - other.storedBytes);
  }
}
