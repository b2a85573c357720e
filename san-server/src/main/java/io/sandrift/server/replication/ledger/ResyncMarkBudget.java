package io.sandrift.server.replication.ledger;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how much of one disk the resync bitmaps mark in whole regions, to bound the resync after a
 * crash. Marking a whole region spares later writes a sync, but adds 16 MiB to compare.
 * Thread-safe.
 */
final class ResyncMarkBudget {
  /** This many regions (512 MiB) are marked whole for any write. */
  static final int SPARE_REGIONS = 32;

  /** This many more (1.5 GiB) stay marked whole through a clearing, if they are busy. */
  static final int BUSY_REGIONS = 96;

  /** The most regions that stay marked whole through a clearing. */
  static final int KEPT_REGIONS = SPARE_REGIONS + BUSY_REGIONS;

  /** At most this many segments have their empty regions marked. Each takes a row and a page. */
  static final int EMPTY_SPANS = 2048;

  private final AtomicInteger regions = new AtomicInteger();
  private final AtomicInteger emptySpans = new AtomicInteger();
  private final AtomicLong grains = new AtomicLong();
  private final AtomicLong waits = new AtomicLong();

  /** How many regions are marked whole now. */
  int regions() {
    return regions.get();
  }

  /** Notes that a span's whole regions have changed. */
  void change(long before, long after) {
    if (regions.addAndGet(Long.bitCount(after) - Long.bitCount(before)) > SPARE_REGIONS) {
      add(Long.bitCount(after & ~before) * ResyncBitmapSegment.REGION_GRAINS);
    }
  }

  /** After a start, the empty regions of the last run are among the whole ones. */
  boolean hasEmptySpansLeft() {
    return emptySpans.get() + regions() / ResyncBitmapSegment.REGIONS < EMPTY_SPANS;
  }

  void addEmptySpans(int count) {
    emptySpans.addAndGet(count);
  }

  void add(int newGrains) {
    grains.addAndGet(newGrains);
  }

  /** How many grains were marked in this run, singly or with a region that wasn't spare. */
  long grainsSoFar() {
    return grains.get();
  }

  void countWait() {
    waits.incrementAndGet();
  }

  long waits() {
    return waits.get();
  }
}
