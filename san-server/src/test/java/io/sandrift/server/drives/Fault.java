package io.sandrift.server.drives;

/** The faults that can be injected into a {@link Drive} at any access. */
enum Fault {
  /** The process ends, and the page cache stays. */
  KILL,
  /** The machine loses any sectors that weren't synced, so that writes are torn. */
  POWER_CUT,
  /** The same for all machines at once. */
  BLACKOUT,
  /** The same for one machine's drives, which are mounted again without a reboot. */
  REMOUNT,
  FAILS_ONCE,
  FAILS_FOR_A_WHILE,
  /** Only reads fail, for a while. */
  READS_FAIL,
  /** Only the reads of a few sectors fail, for a while. The rest of the drive works. */
  SECTORS_FAIL,
  FULL,
  HANGS,
  /** Sectors of the file's last sync get other bytes. */
  ROT,
  /** The drive reports success for the file's next write, and doesn't make it. */
  DROPS_A_WRITE,
  /** The same, but the data land on another block. */
  MISDIRECTS_A_WRITE,
  /** The sectors of the file's last sync can't be read until they are written again. */
  UNREADABLE,
  /** A block of data takes no more writes. */
  BAD_SECTOR,
  FAILS_FOR_GOOD;

  boolean endsTheProcess() {
    return compareTo(REMOUNT) <= 0;
  }

  /** Whether only an access that reaches the drive meets it, and a buffered write doesn't. */
  boolean needsDrive() {
    return this == FAILS_ONCE || this == FAILS_FOR_A_WHILE;
  }

  /** Whether a block can keep an older version, or get another block's. */
  boolean leavesOtherData() {
    return this == DROPS_A_WRITE || this == MISDIRECTS_A_WRITE;
  }

  /** Whether it may take synced data from the drive. */
  boolean destroys() {
    return compareTo(ROT) >= 0;
  }
}
