package io.sandrift.server.replication.protocol;

/** The data of a read or write. Replicas pass it on and never look at it. */
public interface Content {

  /** Of a {@linkplain LocalCopy#readToCopy copy}: whether no further part follows. */
  default boolean isLastPart() {
    return true;
  }

  /** Whether writing it frees space, and as a rule takes none. */
  default boolean isEmpty() {
    return false;
  }
}
