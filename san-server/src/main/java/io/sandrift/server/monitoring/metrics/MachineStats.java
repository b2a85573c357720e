package io.sandrift.server.monitoring.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads resource statistics of this process and its machine: processor use, garbage collection
 * time, direct memory and network speed.
 */
public final class MachineStats {

  private static final long BITS_PER_MEGABIT = 1_000_000;
  private static final Path INTERFACES = Path.of("/sys/class/net");

  private final PlatformManagedObject operatingSystem =
      ManagementFactory.getOperatingSystemMXBean();
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();

  /** Cached, because in a container each query reads files. */
  private final int processors = Runtime.getRuntime().availableProcessors();

  /** Processor time that the process has used, in nanoseconds; 0 where that isn't known. */
  long cpuNanos() {
    return operatingSystem instanceof OperatingSystemMXBean system
        ? Math.max(0, system.getProcessCpuTime())
        : 0;
  }

  /**
   * Share of the machine's processors that was in use since the last call, by all processes, 0 to
   * 1; 0 where that isn't known.
   */
  double cpuInUse() {
    return operatingSystem instanceof OperatingSystemMXBean system
        ? Math.max(0, system.getCpuLoad())
        : 0;
  }

  int processors() {
    return processors;
  }

  /** Time that garbage collections have taken, in milliseconds. */
  long gcMillis() {
    long millis = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      millis += Math.max(0, collector.getCollectionTime());
    }
    return millis;
  }

  /** Memory of direct buffers in bytes. */
  public static long directBytes() {
    long bytes = 0;
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      if (pool.getName().equals("direct")) {
        bytes += pool.getMemoryUsed();
      }
    }
    // Where it can, Netty allocates outside Java's buffer pool, and keeps its own count. Without
    // Unsafe, as on Java 25, it calls malloc.
    return PlatformDependent.useDirectBufferNoCleaner() || !PlatformDependent.hasUnsafe()
        ? bytes + Math.max(0, PlatformDependent.usedDirectMemory())
        : bytes;
  }

  /** The speed of the fastest network interface in bits/s; 0 if the system doesn't report it. */
  static long networkBitsPerSecond() {
    long fastest = 0;
    if (!Files.isDirectory(INTERFACES)) {
      return 0;
    }
    try (DirectoryStream<Path> interfaces = Files.newDirectoryStream(INTERFACES)) {
      for (Path one : interfaces) {
        fastest = Math.max(fastest, megabits(one) * BITS_PER_MEGABIT);
      }
    } catch (IOException e) {
      return 0;
    }
    return fastest;
  }

  private static long megabits(Path one) {
    try {
      return Math.max(0, Long.parseLong(Files.readString(one.resolve("speed")).strip()));
    } catch (IOException | NumberFormatException e) {
      // An interface that is down, or has no speed, such as the loopback.
      return 0;
    }
  }
}
