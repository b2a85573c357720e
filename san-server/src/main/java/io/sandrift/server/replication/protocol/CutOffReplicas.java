package io.sandrift.server.replication.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The replicas that a replica's takeovers have removed from the in-sync set since its last power
 * cut. A block that still has its checksum from before that cut hasn't been written since, so they
 * have missed no write to it. The next power cut must empty this set, since it gives such checksums
 * to newer blocks too.
 *
 * @param hashes of the servers' names, which wouldn't fit the stored record; never 0
 */
public record CutOffReplicas(List<Integer> hashes) {
  public static final int MAX_SIZE = 3;
  public static final CutOffReplicas NONE = new CutOffReplicas(List.of());

  public CutOffReplicas {
    hashes = hashes.stream().filter(hash -> hash != 0).distinct().limit(MAX_SIZE).toList();
  }

  public CutOffReplicas with(Collection<ServerId> servers) {
    return new CutOffReplicas(
        Stream.concat(servers.stream().map(CutOffReplicas::hash), hashes.stream()).toList());
  }

  boolean contains(ServerId server) {
    return hashes.contains(hash(server));
  }

  private static int hash(ServerId server) {
    CRC32C crc = new CRC32C();
    crc.update(server.value().getBytes(UTF_8));
    return (int) crc.getValue();
  }
}
