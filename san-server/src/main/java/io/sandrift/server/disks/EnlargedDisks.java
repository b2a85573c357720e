package io.sandrift.server.disks;

import io.sandrift.server.replication.disks.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the disks whose devices have more space than their file systems use, as after a virtual
 * disk was enlarged. One thread polls; all may read.
 */
final class EnlargedDisks {
  private static final Logger LOG = LoggerFactory.getLogger(EnlargedDisks.class);

  private volatile Map<Integer, Long> possibleBytes = Map.of();

  /**
   * Blocks on the disks.
   *
   * @param paths those of the working disks, by number
   */
  void poll(Map<Integer, Path> paths) {
    Map<Integer, Long> found = new HashMap<>();
    paths.forEach(
        (disk, path) -> {
          try {
            DeviceStack.at(path)
                .filter(stack -> disk == Disk.FIRST || stack.isMountedAt(path))
                .filter(DeviceStack::hasUnusedSpace)
                .ifPresent(stack -> found.put(disk, stack.top().possibleBytes()));
          } catch (IOException e) {
            LOG.debug("The size of the device of {} is read later: {}", path, e.toString());
          }
        });
    possibleBytes = found;
  }

  /** The size to which a disk can grow; empty if it fills its device. */
  Optional<Long> possibleBytes(int disk) {
    return Optional.ofNullable(possibleBytes.get(disk));
  }
}
