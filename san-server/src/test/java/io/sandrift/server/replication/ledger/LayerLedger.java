package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A ledger's files on its store's file layer, so that both meet the same faults. */
public record LayerLedger(FileLayer layer, boolean mayMap) implements LedgerFiles {

  /** Opens the ledger of a store, as a server does. */
  public Ledger openFor(ExtentStore store) throws IOException {
    Ledger.Store its =
        new Ledger.Store(
            "store", store.volumes(), store::isHealthy, store.run().hasUnreportedLoss());
    return Ledger.open(this, its, store.run().cacheId());
  }

  @Override
  public File open(String name) throws IOException {
    FileLayer.ExtentFile file = layer.open(Path.of("ledger-" + name));
    return new File() {
      @Override
      public long size() throws IOException {
        return file.size();
      }

      @Override
      public byte[] read(long position, int lengthBytes) throws IOException {
        byte[] bytes = new byte[(int) Math.max(0, Math.min(lengthBytes, size() - position))];
        file.read(ByteBuffer.wrap(bytes), position);
        return bytes;
      }

      @Override
      public void write(long position, byte[] bytes) throws IOException {
        file.write(ByteBuffer.wrap(bytes), position);
      }

      @Override
      public void sync() throws IOException {
        file.sync();
      }

      @Override
      public boolean isWrittenInPlace() {
        return mayMap;
      }

      @Override
      public ByteBuffer map(long position, int lengthBytes) throws IOException {
        return file.map((int) position + lengthBytes).slice((int) position, lengthBytes);
      }

      @Override
      public void syncMapped() throws IOException {
        file.sync();
      }
    };
  }

  @Override
  public void close() {}
}
