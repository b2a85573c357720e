package io.sandrift.server.store.checksum;

/** Whether a read may be served from the page cache, or must come from the disk. */
public enum ReadSource {
  /** The page cache, if it has them. Enough for a reader that only wants good data. */
  CACHE,
  /** The disk. Needed by a reader that concludes that the disk has good data. */
  DISK
}
