package io.sandrift.server.store.layer;

/**
 * The part of a snapshot layer that covers one 64 KiB grain: which blocks it has, and in which
 * slot. A block lies at its own offset in the slot; the slot's other blocks may contain anything.
 *
 * @param slot one of 64 KiB, {@link #MAIN} or {@link #NO_SLOT}
 * @param held the blocks that are in the slot
 * @param zeroed the blocks that read as zeros unless they are held. A write leaves the bit set, so
 *     that the zeros are back if a power cut undoes the write
 */
public record Patch(int slot, int held, int zeroed) {

  public static final int NO_SLOT = -1;

  /** The grain's place in the unit's whole slot. */
  public static final int MAIN = -2;

  public static final Patch NONE = new Patch(NO_SLOT, 0, 0);
  public static final Patch WHOLE = new Patch(MAIN, BlockMasks.ALL, 0);

  public Patch {
    if (slot < MAIN
        || ((held | zeroed) & ~BlockMasks.ALL) != 0
        || (slot != MAIN && (slot == NO_SLOT) != (held == 0))) {
      throw new IllegalArgumentException(
          "slot " + slot + " can't hold the blocks 0x" + Integer.toHexString(held));
    }
  }

  /** The blocks that hide those of older layers. */
  public int covered() {
    return held | zeroed;
  }

  public boolean isMainExtent() {
    return slot == MAIN;
  }

  public boolean hasOwnSlot() {
    return slot >= 0;
  }

  /**
   * With other blocks. A slot of its own goes with the last block; a place in the main extent
   * stays.
   */
  public Patch with(int newHeld, int newZeroed) {
    return new Patch(newHeld == 0 && hasOwnSlot() ? NO_SLOT : slot, newHeld, newZeroed);
  }

  public Patch without(int blocks) {
    return with(held & ~blocks, zeroed & ~blocks);
  }

  /** Both masks in the lower half; 0 is {@link #NONE}. */
  long packed() {
    return (long) (slot + 1) << 32 | Integer.toUnsignedLong(masks(held, zeroed));
  }

  static Patch unpack(long packed) {
    return new Patch((int) (packed >> 32) - 1, (int) packed & BlockMasks.ALL, (int) packed >>> 16);
  }

  static int masks(int held, int zeroed) {
    return zeroed << 16 | held;
  }
}
