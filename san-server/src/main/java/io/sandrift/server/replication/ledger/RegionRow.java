package io.sandrift.server.replication.ledger;

import java.nio.ByteBuffer;

/** A row of the region marks: key, the span's number (4 bytes), a bit for each region (8). */
record RegionRow(PartitionKey key, int span, long regions) {

  static RegionRow read(ByteBuffer row) {
    return new RegionRow(PartitionKey.read(row), row.getInt(), row.getLong());
  }

  ByteBuffer content() {
    return key.newRow().putInt(span).putLong(regions);
  }
}
