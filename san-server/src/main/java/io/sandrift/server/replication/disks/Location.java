package io.sandrift.server.replication.disks;

import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.store.LineageStore;

/** One lineage's data store and replica metadata on one disk. */
public record Location(Disk disk, LineageStore extents, LineageMetadata ledger) {}
