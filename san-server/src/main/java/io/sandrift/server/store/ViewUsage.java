package io.sandrift.server.store;

/**
 * The space of a volume or a snapshot.
 *
 * @param readBytes the space that it would take alone: all units in which it has data
 * @param ownBytes the space that deleting it would free. Merging layers may free more
 */
public record ViewUsage(long readBytes, long ownBytes) {

  public ViewUsage plus(ViewUsage other) {
    return new ViewUsage(readBytes + other.readBytes, ownBytes + other.ownBytes);
  }
}
