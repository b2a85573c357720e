package io.sandrift.server.replication.ledger;

import java.io.IOException;

/** All that the ledger keeps on the disk. */
record LedgerTables(
    LedgerTable run,
    LedgerTable records,
    LedgerTable regions,
    LedgerTable clean,
    GrainFile grains) {

  static LedgerTables open(LedgerFiles files, String storeId) throws IOException {
    return new LedgerTables(
        new LedgerTable(files, "run", storeId),
        new LedgerTable(files, "records", storeId),
        new LedgerTable(files, "regions", storeId),
        new LedgerTable(files, "clean", storeId),
        new GrainFile(files));
  }

  /** Durably records the state of the server's current run. */
  void note(RunRow row) throws IOException {
    run.put(RunRow.ROW, row.content());
    run.commit();
  }
}
