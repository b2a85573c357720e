package io.sandrift.server.store;

/**
 * Aborts a change that has met a compressed main extent. It passes through the stripe unit's lock
 * to the {@link UnitRewriter}, which decompresses the unit, and repeats the change.
 */
final class CompressedSlotException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CompressedSlotException(long slot) {
    super("slot " + slot + " is compressed", null, false, false);
  }
}
