package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.MissingServer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The disks of all servers, or, after a change, those of the server that made it.
 *
 * @param lostVolumes only after a removal: the volumes that have lost data with the disk
 * @param classes only in the list of all servers: the space of each disk class, the fastest first
 * @param missing only in the list of all servers: those that didn't answer
 */
public record DisksView(
    @Nullable List<String> lostVolumes,
    List<DiskView> disks,
    @Nullable List<ClassSpace> classes,
    @Nullable List<MissingServer> missing) {

  /**
   * The space of all disks of one class. A disk that accepts no new copies contributes only its
   * used space as capacity. Space held by the trash counts as free.
   */
  public record ClassSpace(String diskClass, long capacityBytes, long usedBytes) {}

  /**
   * @param fullName as in {@code SERVER:DISK}
   */
  public Optional<DiskView> find(String fullName) {
    return disks.stream().filter(disk -> disk.fullName().equals(fullName)).findFirst();
  }
}
