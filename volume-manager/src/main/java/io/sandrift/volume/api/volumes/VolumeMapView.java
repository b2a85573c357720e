package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.redundancy.CopyState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A volume's partition map, by server and by partition. */
@AnswerOf("GET /v1/volumes/{name}/map")
public record VolumeMapView(
    String volume,
    long version,
    @Nullable RedundancyView redundancy,
    List<Server> servers,
    List<Partition> partitions) {

  /**
   * What one server has of the volume.
   *
   * @param partitions how many it leads
   * @param missing why its extents and bytes aren't known
   * @param copies of how many partitions it has a copy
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
