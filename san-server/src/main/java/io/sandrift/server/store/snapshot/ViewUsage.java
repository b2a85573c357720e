package io.sandrift.server.store.snapshot;

/**
 * The disk space of one view, that is, of a volume or a snapshot: how much data it has, and how
 * much of that it shares with no other view.
 *
 * @param readBytes the space that it would take alone: the written blocks that it reads
 * @param ownBytes the space that deleting it would free: those that no other view reads
 */
public record ViewUsage(long readBytes, long ownBytes) {

  public ViewUsage plus(ViewUsage other) {
    return new ViewUsage(readBytes + other.readBytes, ownBytes + other.ownBytes);
  }
}
