package io.sandrift.server.replication.ledger;

import java.io.IOException;

/** All that the ledger keeps on the disk. */
record Tables(Table run, Table records, Table regions, PieceFile pieces) {

  static Tables open(LedgerFiles files, String storeId) throws IOException {
    return new Tables(
        new Table(files, "run", storeId),
        new Table(files, "records", storeId),
        new Table(files, "regions", storeId),
        new PieceFile(files));
  }

  /** Notes durably how the server's run stands. */
  void note(RunRow row) throws IOException {
    run.put(RunRow.ROW, row.content());
    run.commit();
  }
}
