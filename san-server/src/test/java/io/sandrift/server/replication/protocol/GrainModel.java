package io.sandrift.server.replication.protocol;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A model of one grain, to which clients write 1, 2, 3 … in order. It says which values a read that
 * ends now may return. A value that was read stays until the next write.
 */
final class GrainModel {

  /** A read in flight, with what it may give. */
  final class Read {
    private final BitSet may = (BitSet) GrainModel.this.may.clone();
    private final int newest = written;
    private final boolean isAlone = !isWriting;
    private boolean hasLost;

    /** Returns false if the value was overwritten before the read began, or has gone already. */
    boolean end(int value) {
      reads.remove(this);
      if (!may.get(value)) {
        return false;
      }
      boolean settles = value == written || (isAlone && !isWriting && newest == written);
      if (!hasLost && settles && GrainModel.this.may.get(value)) {
        BitSet gone = (BitSet) GrainModel.this.may.clone();
        gone.clear(0, value + 1);
        alive.andNot(gone);
        GrainModel.this.may = only(value);
      }
      return true;
    }

    void cancel() {
      reads.remove(this);
    }

    @Override
    public String toString() {
      return may.toString();
    }
  }

  private final List<Read> reads = new ArrayList<>();
  private BitSet may = only(0);

  /** The values that a power cut can still bring back. */
  private final BitSet alive = only(0);

  private int written;
  private int acknowledged;
  private int durable;
  private boolean isWriting;
  private boolean hasLostWhileWriting;

  private static BitSet only(int value) {
    BitSet set = new BitSet();
    set.set(value);
    return set;
  }

  /** A write begins; returns its value. */
  int write() {
    written++;
    isWriting = true;
    hasLostWhileWriting = false;
    alive.set(written);
    allow(only(written));
    return written;
  }

  private void allow(BitSet more) {
    may.or(more);
    reads.forEach(read -> read.may.or(more));
  }

  /**
   * The write is acknowledged.
   *
   * @param isStrict whether it can't have been lost with power while it was in flight
   */
  void acknowledged(boolean isStrict) {
    isWriting = false;
    if (isStrict || !hasLostWhileWriting) {
      acknowledged = written;
      may = only(written);
    }
  }

  /** The write has ended, and may have been carried out or not. */
  void ended() {
    isWriting = false;
  }

  boolean hasLostWhileWriting() {
    return hasLostWhileWriting;
  }

  Read read() {
    Read read = new Read();
    reads.add(read);
    return read;
  }

  int acknowledged() {
    return acknowledged;
  }

  /** What was acknowledged when a flush began is on the disks. */
  void flushed(int value) {
    durable = Math.max(durable, value);
  }

  /** No copy is left that has what wasn't flushed. */
  void lost() {
    BitSet back = new BitSet();
    back.set(durable, written + 1);
    back.and(alive);
    acknowledged = durable;
    hasLostWhileWriting = true;
    allow(back);
    reads.forEach(read -> read.hasLost = true);
  }

  /** No disk of a member may have an older value. */
  int durable() {
    return durable;
  }

  /** Whether a member of the set may have this value now. */
  boolean may(int value) {
    return may.get(value);
  }

  /** The value, if only one is possible; otherwise -1. */
  int value() {
    return may.cardinality() == 1 && !isWriting ? may.nextSetBit(0) : -1;
  }

  @Override
  public String toString() {
    return may + (isWriting ? " with a write in flight" : "");
  }
}
