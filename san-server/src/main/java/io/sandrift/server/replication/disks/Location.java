package io.sandrift.server.replication.disks;

import io.sandrift.server.replication.ledger.LineageLedger;
import io.sandrift.server.store.LineageStore;

/** One lineage's data and ledger on one disk. */
public record Location(Disk disk, LineageStore extents, LineageLedger ledger) {}
