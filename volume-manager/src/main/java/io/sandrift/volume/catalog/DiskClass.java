package io.sandrift.volume.catalog;

import java.util.Comparator;
import java.util.Locale;
import java.util.Set;

/**
 * Defines and validates the names of disk classes: {@code nvme}, {@code ssd}, {@code hdd}, or a
 * name that an administrator chooses. A volume can be pinned to the disks of one class.
 */
public final class DiskClass {
  public static final String NVME = "nvme";
  public static final String SSD = "ssd";
  public static final String HDD = "hdd";

  /** The disk class of a volume that isn't pinned to any class. */
  public static final String ANY = "any";

  static final String FORM = "[A-Za-z][A-Za-z0-9-]{0,31}";

  public static final Comparator<String> FASTEST_FIRST =
      Comparator.comparingInt(DiskClass::rank).thenComparing(Comparator.naturalOrder());

  private DiskClass() {}

  /**
   * @throws IllegalArgumentException if no disk can have this class
   */
  public static String parse(String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    if (!name.matches(FORM) || name.equals(ANY)) {
      throw new IllegalArgumentException(
          "a disk's class is ssd, hdd, or another word of up to 32 letters, digits and hyphens, but not 'any'");
    }
    return name;
  }

  /**
   * Chooses the class of an NVMe disk; this is done once per disk. Earlier versions classed such
   * disks as {@code ssd}, and volumes and scripts may rely on that. So a disk with data stays
   * {@code ssd}, and so does a new disk in a cluster that uses {@code ssd} but not {@code nvme}.
   *
   * @param inUse the classes that volumes are pinned to, or that disks were given
   */
  public static String ofNvmeDisk(boolean isEmpty, Set<String> inUse) {
    return isEmpty && (inUse.contains(NVME) || !inUse.contains(SSD)) ? NVME : SSD;
  }

  private static int rank(String name) {
    return switch (name) {
      case NVME -> 0;
      case SSD -> 1;
      case HDD -> 3;
      default -> 2;
    };
  }
}
