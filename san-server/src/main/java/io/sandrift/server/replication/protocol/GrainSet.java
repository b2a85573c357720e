package io.sandrift.server.replication.protocol;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A compact set of grains (64 KiB ranges) of one partition, such as those that a resync must copy.
 * It stores them as runs of consecutive grain numbers. It takes four bytes for each run and about
 * eighty for each GiB that has one, however large the partition is. Not thread-safe.
 */
public final class GrainSet {
  /** Runs are cut into chunks of so many grains, so that a change copies little. */
  private static final int CHUNK = 1 << 14;

  private static final char[] EMPTY = {};
  private static final char[] FULL = {0, CHUNK};

  /** Receives a run of grains; {@code to} is exclusive. */
  public interface Runs {
    void accept(int from, int to);
  }

  /**
   * Each chunk's run boundaries, in ascending order: start, end, start, and so on. The arrays are
   * never modified.
   */
  private final NavigableMap<Integer, char[]> chunks = new TreeMap<>();

  private int size;

  public GrainSet copy() {
    GrainSet copy = new GrainSet();
    copy.chunks.putAll(chunks);
    copy.size = size;
    return copy;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public int size() {
    return size;
  }

  public boolean contains(int grain) {
    return edgesBelow(chunks.getOrDefault(grain / CHUNK, EMPTY), grain % CHUNK + 1) % 2 == 1;
  }

  /** The first grain from this one on, or -1. */
  public int next(int from) {
    char[] edges = chunks.getOrDefault(from / CHUNK, EMPTY);
    int passed = edgesBelow(edges, from % CHUNK + 1);
    if (passed < edges.length) {
      return passed % 2 == 1 ? from : from - from % CHUNK + edges[passed];
    }
    Map.Entry<Integer, char[]> later = chunks.higherEntry(from / CHUNK);
    return later == null ? -1 : later.getKey() * CHUNK + later.getValue()[0];
  }

  /** The end of the run that contains this grain, as {@link #forEachRun} would give it. */
  public int endOfRun(int grain) {
    char[] edges = chunks.getOrDefault(grain / CHUNK, EMPTY);
    return grain - grain % CHUNK + edges[edgesBelow(edges, grain % CHUNK + 1)];
  }

  public void add(int from, int to) {
    set(from, to, true);
  }

  /** Adds a grain for each bit, counted from this one. */
  public void addBits(int first, BitSet bits) {
    for (int from = bits.nextSetBit(0); from >= 0; ) {
      int to = bits.nextClearBit(from);
      add(first + from, first + to);
      from = bits.nextSetBit(to);
    }
  }

  public void remove(int from, int to) {
    set(from, to, false);
  }

  public void addAll(GrainSet other) {
    other.forEachRun(this::add);
  }

  public void removeAll(GrainSet other) {
    other.forEachRun(this::remove);
  }

  /** Returns a new set of the grains that the other lacks. */
  public GrainSet without(GrainSet other) {
    GrainSet rest = copy();
    rest.removeAll(other);
    return rest;
  }

  /** Returns a new set of the grains that both have. */
  public GrainSet within(GrainSet other) {
    return without(without(other));
  }

  /** Adds or removes a run of grains; {@code to} is exclusive. */
  public void set(int from, int to, boolean isMember) {
    Objects.checkFromToIndex(from, to, Integer.MAX_VALUE);
    for (int grain = from; grain < to; ) {
      int offset = grain % CHUNK;
      int length = Math.min(to - grain, CHUNK - offset);
      setInChunk(grain / CHUNK, offset, offset + length, isMember);
      grain += length;
    }
  }

  private void setInChunk(int chunk, int from, int to, boolean isMember) {
    char[] old = chunks.getOrDefault(chunk, EMPTY);
    int before = edgesBelow(old, from);
    int behind = edgesBelow(old, to + 1);
    boolean hasFirstEdge = (before % 2 == 1) != isMember;
    boolean hasLastEdge = (behind % 2 == 1) != isMember;
    int middle = before + (hasFirstEdge ? 1 : 0) + (hasLastEdge ? 1 : 0);
    char[] edges = Arrays.copyOf(old, middle + old.length - behind);
    if (hasFirstEdge) {
      edges[before] = (char) from;
    }
    if (hasLastEdge) {
      edges[middle - 1] = (char) to;
    }
    System.arraycopy(old, behind, edges, middle, old.length - behind);
    size += sum(edges, before, middle) - sum(old, before, behind);
    if (edges.length == 0) {
      chunks.remove(chunk);
    } else {
      chunks.put(chunk, Arrays.equals(edges, FULL) ? FULL : edges);
    }
  }

  /** What some edges add to the size: the ends of runs, less their beginnings. */
  private static int sum(char[] edges, int from, int to) {
    int sum = 0;
    for (int i = from; i < to; i++) {
      sum += i % 2 == 1 ? edges[i] : -edges[i];
    }
    return sum;
  }

  private static int edgesBelow(char[] edges, int limit) {
    int found = Arrays.binarySearch(edges, (char) limit);
    return found >= 0 ? found : -found - 1;
  }

  /** Goes through the runs in order. A long one comes in parts of 1 GiB. */
  public void forEachRun(Runs runs) {
    chunks.forEach(
        (chunk, edges) -> {
          for (int i = 0; i < edges.length; i += 2) {
            runs.accept(chunk * CHUNK + edges[i], chunk * CHUNK + edges[i + 1]);
          }
        });
  }

  public IntStream stream() {
    return IntStream.iterate(next(0), grain -> grain >= 0, grain -> next(grain + 1));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GrainSet set && size == set.size && without(set).isEmpty();
  }

  @Override
  public int hashCode() {
    return size;
  }

  @Override
  public String toString() {
    return size + " grains from " + next(0);
  }
}
