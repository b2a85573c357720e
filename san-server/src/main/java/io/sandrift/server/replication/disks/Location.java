package io.sandrift.server.replication.disks;

import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.store.LineageStore;

/**
 * The place on one disk where a lineage (a volume with its snapshots and clones) keeps partitions:
 * the disk, the lineage's data store on it, and its replica metadata.
 */
public record Location(Disk disk, LineageStore extents, LineageMetadata ledger) {}
