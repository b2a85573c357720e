package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.redundancy.CopyState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A volume's partition map, by server and by partition.
 *
 * @param redundancy how safe a volume's data are; left out until the volume is open at this server
 */
public record VolumeMapView(
    String volume,
    long version,
    @Nullable RedundancyView redundancy,
    List<Server> servers,
    List<Partition> partitions) {

  /**
   * What one server has of the volume.
   *
   * @param partitions of which it is the primary
   * @param missing why its extents and bytes aren't known
   * @param copies partitions of which it has a replica, or is to have one
   */
  public record Server(
      String server,
      int partitions,
      @Nullable String missing,
      @Nullable Long extents,
      @Nullable Long allocatedBytes,
      @Nullable Long copies) {}

  /**
   * One partition and its copies.
   *
   * @param server its primary
   * @param served whether some server leads it now
   * @param copies the state of each server's copy
   */
  public record Partition(
      int partition,
      String server,
      long epoch,
      @Nullable Boolean served,
      List<String> replicas,
      List<String> inSync,
      Map<String, OpenEnum<CopyState>> copies) {}
}
