package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a forced recovery from one server's copies would do, or has done.
 *
 * @param fingerprint changes when the copies change, so that a request can confirm this very
 *     preview
 * @param taken how many partitions continue with that server's data
 * @param of how many partitions the volume has
 * @param mustBeOff the servers that the user must declare switched off
 * @param givenUp the servers whose copies of these partitions are erased if they return
 * @param unseenDisks absent disks that may have a better copy, as SERVER:DISK; the recovery waits
 *     for them
 * @param partitions those that nobody can lead
 * @param relatives the other volumes of its lineage, if there are any. They share space, partitions
 *     and replicas
 * @param obstacle only in a preview: why the recovery would be refused
 */
public record VolumeRecoveryView(
    String volume,
    String from,
    String fingerprint,
    int taken,
    int of,
    List<String> mustBeOff,
    List<String> givenUp,
    List<String> unseenDisks,
    List<Partition> partitions,
    @Nullable RelativesView relatives,
    @Nullable String obstacle) {

  /**
   * A partition that has lost all its in-sync copies.
   *
   * @param copy the state of the chosen server's copy
   * @param leftFor a running server with a better copy; the partition isn't changed
   */
  public record Partition(
      int partition,
      @Schema(values = {"unsure", "stale", "empty"}) String copy,
      String outcome,
      @Nullable String leftFor) {}
}
