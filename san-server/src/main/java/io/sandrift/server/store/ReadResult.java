package io.sandrift.server.store;

/** What became of an attempt to read a range. */
enum ReadResult {
  /** No file has anything for it. */
  ZEROS,
  FROM_FILE,

  /** It needs the disk, and wasn't allowed to wait. */
  WOULD_WAIT
}
