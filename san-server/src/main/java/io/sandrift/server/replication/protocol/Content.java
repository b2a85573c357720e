package io.sandrift.server.replication.protocol;

/**
 * The opaque data of a read or write. The replication protocol passes it on, and never looks at its
 * bytes.
 */
public interface Content {

  /** Whether this is the last part that {@link ReplicaStorage#readToCopy} returns for its grain. */
  default boolean isLastPart() {
    return true;
  }

  /** Whether {@link ReplicaStorage#readToCopy} has found blocks that are damaged or unverified. */
  default boolean isDamaged() {
    return false;
  }

  /** Whether some of those blocks are unverified. They stay so where the content is written. */
  default boolean hasUnverified() {
    return false;
  }

  /** Whether the content is a hole: writing it frees space, and normally allocates none. */
  default boolean isEmpty() {
    return false;
  }

  /** Whether a {@link ReplicaStorage.Logged} content has been written, and needs no sync. */
  default boolean isDurable() {
    return false;
  }
}
