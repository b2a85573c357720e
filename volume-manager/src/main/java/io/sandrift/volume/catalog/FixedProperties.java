package io.sandrift.volume.catalog;

/**
 * A volume's layout, which never changes, and its service class. {@link VolumeProperties} says how
 * one is added.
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
            words = "How much lies together in one partition, a power of two from 64KiB to 16MiB",
            byDefault = "1MiB",
            min = 1 << 16,
            max = 1 << 24)
        int stripeUnitBytes,
    @Described(
            title = "Partitions",
            words = "Into how many parts it can be spread over servers, 1 to 1024",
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

  public FixedProperties {
    if (Integer.bitCount(stripeUnitBytes) != 1) {
      throw new IllegalArgumentException(
          "stripe unit can't be " + stripeUnitBytes + " bytes: a power of two, such as 1MiB");
    }
  }
}
