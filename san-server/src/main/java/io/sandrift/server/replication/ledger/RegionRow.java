package io.sandrift.server.replication.ledger;

import java.nio.ByteBuffer;

/**
 * The table row that stores the coarse part of a resync bitmap: which 16 MiB regions of a 1 GiB
 * {@link ResyncBitmapSegment} count as changed as a whole. Its fields are the partition's key, the
 * segment's number (4 bytes), a bit for each region (8), whether the segment is exact (1), and the
 * regions again (8). A segment is exact if its {@link GrainPage}, which has a bit for each 64 KiB,
 * is durable too.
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
