package io.sandrift.server.store.unit;

/** The result of an attempt to read a range. */
enum ReadResult {
  /** No file has data for the range. */
  ZEROS,
  FROM_FILE,

  /** The read needs the disk, but wasn't allowed to wait. */
  WOULD_WAIT
}
