package io.sandrift.server.monitoring.audit;

/**
 * The last entry of a series that a reader has passed on. It identifies the entry by its content,
 * so it stays valid when files are rotated, and matches no entry of a log that was replaced, or
 * restored from an older image.
 *
 * @param offset of the entry's line in its file
 * @param checksum the line's CRC-32C
 * @param sequence the entry's number; 0 if a release before 0.8 wrote it
 */
public record AuditPosition(long offset, long checksum, long sequence) {

  /** The position before the oldest entry. */
  public static final AuditPosition START = new AuditPosition(-1, 0, 0);
}
