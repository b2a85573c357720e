package io.sandrift.server.replication.ledger;

import java.nio.ByteBuffer;

/**
 * The stored form of a {@link ResyncBitmapSegment}'s coarse marks: key, the segment's number (4
 * bytes), a bit for each 16 MiB region (8), whether the segment is exact (1), and the regions again
 * (8).
 *
 * <p>Earlier versions read only the first field of regions, and write zeros after it. So an exact
 * segment has all bits of that field set.
 *
 * @param regions the regions that count as completely marked unless the page is trusted
 * @param isExact whether the page has durable marks outside these regions
 */
record RegionRow(PartitionKey key, int span, long regions, boolean isExact) {

  static RegionRow read(ByteBuffer row) {
    PartitionKey key = PartitionKey.read(row);
    int span = row.getInt();
    long regions = row.getLong();
    boolean isExact = row.get() == 1;
    return new RegionRow(key, span, isExact ? row.getLong() : regions, isExact);
  }

  ByteBuffer content() {
    ByteBuffer row = key.newRow().putInt(span);
    return isExact ? row.putLong(-1).put((byte) 1).putLong(regions) : row.putLong(regions);
  }
}
