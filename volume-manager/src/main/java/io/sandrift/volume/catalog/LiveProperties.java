package io.sandrift.volume.catalog;

import java.util.Locale;

/**
 * The properties of a volume that may change while it is in use. {@link VolumeProperties} explains
 * how to add a property.
 *
 * @param sizeBytes a multiple of the volume's {@code blockBytes}; it never shrinks
 */
public record LiveProperties(
    @Described(
            title = "Size",
            words =
                "From 1MiB to 64TiB, such as 10GiB; in whole blocks, to which commands round up",
            min = 1L << 20,
            max = 1L << 46)
        long sizeBytes,
    @Described(
            title = "Multipath",
            words =
                "Hosts reach it at every server at once, and choose among these paths themselves;"
                    + " discovery names them all. Only for hosts that run multipathing",
            byDefault = "false")
        boolean multipath,
    @Described(
            title = "Replicas",
            words = "On how many servers each byte is kept, 1 to 3",
            byDefault = "1",
            setting = "volume.replicas",
            min = 1,
            max = 3)
        int replicas,
    @Described(
            title = "Min in sync",
            words = "Writes wait while fewer replicas than this are in sync, 1 to 3",
            byDefault = "1",
            defaultRule = "2 with three replicas, otherwise 1",
            min = 1,
            max = 3)
        int minInSync,
    @Described(
            title = "Max IOPS",
            words = "Maximum reads and writes per second, over all servers: 10 or more, or none",
            byDefault = Limits.UNSET,
            min = 0,
            max = Limits.MAX_IOPS)
        int maxIops,
    @Described(
            title = "Max bandwidth",
            words = "Maximum bytes read and written per second, such as 200MiB/s, or none",
            byDefault = Limits.UNSET,
            min = 0,
            max = 1L << 40)
        long maxBytesPerSecond,
    @Described(
            title = "Burst",
            words =
                "How far and how long it may exceed its limits after a quiet period, such as 2x:60s, or none",
            byDefault = Limits.UNSET)
        String burst,
    @Described(
            title = "Min IOPS",
            words =
                "Reads and writes per second that are reserved for it by limiting busy neighbours, or none",
            byDefault = Limits.UNSET,
            min = 0,
            max = Limits.MAX_IOPS)
        int minIops,
    @Described(
            title = "Cache mode",
            words =
                "When a write is durable: write-through at once, write-back after the host's flush;"
                    + " auto is write-through for ESXi only. After a change, a host's writes are cached"
                    + " only once it has flushed",
            byDefault = "auto",
            setting = "volume.cache-mode",
            form = "auto|write-through|write-back")
        String cacheMode,
    @Described(
            title = "Disk class",
            words =
                "The class of disk that its data are kept on, such as ssd or hdd, or any; its clones share it",
            byDefault = DiskClass.ANY,
            form = DiskClass.FORM)
        String diskClass,
    @Described(
            title = "Locality",
            words =
                "Whether a whole copy is kept at its host's server: striped doesn't ask for that,"
                    + " local does, and auto does once a single host uses it",
            byDefault = "striped",
            setting = "volume.locality",
            form = "striped|local|auto")
        String locality,
    @Described(
            title = "Compression",
            words =
                "cold compresses the data that nobody has written for a week, which slows their"
                    + " reads and their next write; its clones share it",
            byDefault = "off",
            setting = "volume.compression",
            form = "off|cold")
        String compression) {

  public LiveProperties {
    // Checks the limits, and keeps the burst in one spelling.
    burst = new Limits(maxIops, maxBytesPerSecond, Burst.parse(burst), minIops).burst().toString();
    diskClass = diskClass.toLowerCase(Locale.ROOT);
  }

  /** The volume's own limits. Its service class may supply those that aren't set. */
  public Limits limits() {
    return new Limits(maxIops, maxBytesPerSecond, Burst.parse(burst), minIops);
  }

  /**
   * @throws IllegalArgumentException if writes would wait for more replicas than there are
   */
  public void requireWritable() {
    if (minInSync > replicas) {
      throw new IllegalArgumentException(unwritable(minInSync, replicas));
    }
  }

  /** Explains why a volume can't have this min-in-sync. */
  public static String unwritable(int minInSync, int replicas) {
    return "min-in-sync %d is more than replicas %d, so writes would wait for ever; lower --min-in-sync, or raise --replicas"
        .formatted(minInSync, replicas);
  }
}
