package io.sandrift.server.replication.ledger;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The ledger's directory. Tests have one that fills up, fails and loses power. */
interface LedgerFiles extends Closeable {

  /** The layout of all files. Each begins with this number. */
  int FORMAT = 1;

  /** Opens a file until {@link #close}; one that is missing is made, durably. */
  File open(String name) throws IOException;

  /** Used by one thread at a time. */
  interface File {

    long size() throws IOException;

    /** Returns fewer bytes only at the end of the file. */
    byte[] read(long position, int lengthBytes) throws IOException;

    void write(long position, byte[] bytes) throws IOException;

    /** Makes what was written durable. If it fails, that has to be written again. */
    void sync() throws IOException;

    /**
     * Whether overwriting needs no new space. Otherwise the file must not be mapped: a full disk
     * would cause a SIGBUS, which Java throws as an InternalError at some later point.
     */
    default boolean isWrittenInPlace() throws IOException {
      return true;
    }

    /** Maps a part that has been written. */
    ByteBuffer map(long position, int lengthBytes) throws IOException;

    /** Makes what was changed through mappings durable. */
    void syncMapped() throws IOException;
  }
}
