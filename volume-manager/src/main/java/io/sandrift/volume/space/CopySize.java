package io.sandrift.volume.space;

/**
 * The used and the provisioned size of one replica of a partition.
 *
 * @param bytes what it holds now, with snapshots
 * @param fullBytes what it holds once its volume is full, without snapshots
 */
public record CopySize(long bytes, long fullBytes) {
  public static final CopySize EMPTY = new CopySize(0, 0);

  public CopySize plus(CopySize other) {
    return new CopySize(bytes + other.bytes, fullBytes + other.fullBytes);
  }

  public CopySize negated() {
    return new CopySize(-bytes, -fullBytes);
  }
}
