package io.sandrift.server.replication.protocol;

/**
 * The opaque data of a read or write. The replication protocol passes it on, and never looks at its bytes.
 */
public interface Content {

  /** Whether this is the last part that {@link LocalCopy#readToCopy} returns for its grain. */
  default boolean isLastPart() {
    return true;
  }

  /** Whether {@link LocalCopy#readToCopy} has found blocks that are damaged or unverified. */
  default boolean isDamaged() {
    return false;
  }

  /** Whether the content is a hole: writing it frees space, and normally allocates none. */
  default boolean isEmpty() {
    return false;
  }

  /** Whether a {@link LocalCopy.Logged} content has been written, and needs no sync. */
  default boolean isDurable() {
    return false;
  }
}
