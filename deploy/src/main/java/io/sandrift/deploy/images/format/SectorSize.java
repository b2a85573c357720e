package io.sandrift.deploy.images.format;

import java.util.OptionalInt;

/**
 * Detects the sector size that a disk image was made for. A partition table counts in sectors, so a
 * host finds no partitions on a disk with another size.
 */
public final class SectorSize {

  private static final String GPT = "EFI PART";
  private static final int SMALL = 512;
  private static final int LARGE = 4096;

  private SectorSize() {}

  /** Known only from a GPT, whose header is in the second sector. */
  public static OptionalInt ofRawImage(FirstBytes first) {
    boolean isSmall = first.hasText(SMALL, GPT);
    return isSmall == first.hasText(LARGE, GPT)
        ? OptionalInt.empty()
        : OptionalInt.of(isSmall ? SMALL : LARGE);
  }

  /** An MBR doesn't tell, but the disk formats of virtual machines count in small sectors. */
  public static OptionalInt ofGuestDisk(FirstBytes first) {
    return first.hasHex(510, "55aa") && !first.hasText(LARGE, GPT)
        ? OptionalInt.of(SMALL)
        : ofRawImage(first);
  }
}
