package io.sandrift.volume.catalog;

/**
 * The properties of a volume that are chosen at its creation: its layout, which never changes, and
 * its service class. {@link VolumeProperties} explains how to add a property.
 */
public record FixedProperties(
    @Described(
            title = "Block size",
            words = "Logical block: 512 or 4096 bytes",
            byDefault = "512",
            choice = {512, 4096})
        int blockBytes,
    @Described(
            title = "Stripe unit",
            words =
                "Contiguous bytes that are stored in one partition, a power of two from 64KiB to 16MiB",
            byDefault = "1MiB",
            min = 1 << 16,
            max = 1 << 24)
        int stripeUnitBytes,
    @Described(
            title = "Partitions",
            words =
                "Number of parts in which it is spread over disks, 1 to 1024; the default doubles until each has at most 128GiB",
            byDefault = "64",
            min = 1,
            max = MAX_PARTITIONS)
        int partitions,
    @Described(
            title = "Service class",
            words =
                "Type of service that it belongs to, such as gold: 1 to 31 lower-case letters,"
                    + " digits and inner hyphens",
            byDefault = "default",
            form = "[a-z0-9]([a-z0-9-]{0,29}[a-z0-9])?")
        String serviceClass) {

  public static final int MAX_PARTITIONS = 1024;

  /** By default, a full partition is no larger than this. */
  public static final long USUAL_PARTITION_BYTES = 128L << 30;

  /**
   * Returns the partition count that keeps each partition within the given size, as far as
   * possible; at least 64.
   */
  public static int partitionsFor(long sizeBytes, long partitionBytes) {
    int partitions = 64;
    while (partitions < MAX_PARTITIONS && sizeBytes / partitions > partitionBytes) {
      partitions *= 2;
    }
    return partitions;
  }

  /** With at least the default partition count for a size. */
  FixedProperties withPartitionsFor(long sizeBytes) {
    int count = Math.max(partitions, partitionsFor(sizeBytes, USUAL_PARTITION_BYTES));
    return new FixedProperties(blockBytes, stripeUnitBytes, count, serviceClass);
  }

  public FixedProperties {
    if (Integer.bitCount(stripeUnitBytes) != 1) {
      throw new IllegalArgumentException(
          "stripe unit can't be " + stripeUnitBytes + " bytes: a power of two, such as 1MiB");
    }
  }
}
