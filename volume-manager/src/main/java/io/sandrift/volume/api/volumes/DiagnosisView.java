package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.MissingServer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Why a volume is slow.
 *
 * @param seconds how long the servers watched it
 * @param cause that of the first finding
 */
@AnswerOf("GET /v1/volumes/{name}/why")
public record DiagnosisView(
    String volume,
    int seconds,
    String cause,
    double queueDepth,
    TrafficView use,
    List<Finding> findings,
    @Nullable Locality locality,
    @Nullable Zones zones,
    List<String> warnings,
    List<MissingServer> missing) {

  /** One cause, with its share of the latency. */
  public record Finding(
      String cause, double share, String subject, String summary, String advice) {}

  /**
   * How much of the I/O is forwarded between servers.
   *
   * @param bytesToCopy of the partitions that the server of its only session lacks
   * @param obstacle why those aren't being copied there
   */
  public record Locality(
      @Nullable String homeServer,
      @Nullable Double forwardedShare,
      @Nullable Double networkShare,
      @Nullable Long bytesToCopy,
      @Nullable String obstacle,
      String summary) {}

  /**
   * How much of the I/O crosses between zones.
   *
   * @param hosts the zones of its hosts
   * @param servers the zones of the servers at which they are logged in
   * @param primaries how many partitions each zone leads
   */
  public record Zones(
      List<String> hosts,
      List<String> servers,
      Map<String, Long> primaries,
      @Nullable Double crossingShare,
      String summary) {}
}
