package io.sandrift.server.drives;

import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.file.Path;

/** A file on a drive, simulated or real, that fails when a test says so. Pages are of 4 KiB. */
interface FaultyFile {

  FileLayer layer();

  Path path();

  void makeUnreadable(int page) throws IOException;

  void makeUnwritable(int page) throws IOException;

  /** Has the next write of a page land on another one, or on none for -1. */
  void misdirect(int page, int landing) throws IOException;

  /** The kernel writes an unwritable page in the background, and tells nobody yet. */
  void failWriteback() throws IOException;

  /** The drive takes writes again. */
  void repair() throws IOException;
}
