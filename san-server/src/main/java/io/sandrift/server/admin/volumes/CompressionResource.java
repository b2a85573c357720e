package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.disks.DiskCompression;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.CompressionEstimate;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.volumes.CompressionEstimateView;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Serves {@code /v1/volumes/{name}/compression-estimate}, and checks that the servers can follow a
 * change of a volume's compression.
 */
public final class CompressionResource implements AdminResource {
  private static final Topic<LineageQuery, Estimate> ESTIMATE =
      PeerQueries.topic("admin.compression-estimate", LineageQuery.class, Estimate.class);
  private static final Topic<LineageQuery, String[]> SHORTAGES =
      PeerQueries.topic("admin.compression-shortages", LineageQuery.class, String[].class);
  private static final Duration ESTIMATE_TIMEOUT = Duration.ofSeconds(15);

  /** One server's part of an estimate. */
  record Estimate(long usedBytes, long savedBytes, long coldSavedBytes) {}

  private final VolumeCatalog catalog;
  private final ServerStatus status;
  private final PeerQueries peers;
  private final ZooKeeperStatus coordination;

  /** An estimate holds one of the few threads that answer other servers, for seconds. */
  private final Semaphore estimating = new Semaphore(1);

  /** Also registers the handlers for other servers' queries. */
  public CompressionResource(
      VolumeCatalog catalog,
      DiskCompression disks,
      ServerStatus status,
      PeerQueries peers,
      ZooKeeperStatus coordination) {
    this.catalog = catalog;
    this.status = status;
    this.peers = peers;
    this.coordination = coordination;
    peers.serve(ESTIMATE, (from, question) -> estimateHere(disks, question.id()));
    peers.serve(
        SHORTAGES, (from, question) -> disks.shortages(question.id()).toArray(String[]::new));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get("/v1/volumes/{name}/compression-estimate", Role.OPERATOR.orPrefix(), this::estimate);
  }

  private void estimate(Exchange exchange) {
    coordination.require();
    Volume volume = VolumesResource.find(exchange, catalog);
    long used = 0;
    long saved = 0;
    long coldSaved = 0;
    List<MissingServer> missing = new ArrayList<>();
    for (Map.Entry<ServerId, PeerQueries.Reply<Estimate>> reply :
        peers
            .askAll(status.running(), ESTIMATE, LineageQuery.of(volume), ESTIMATE_TIMEOUT)
            .entrySet()) {
      Estimate its = reply.getValue().view();
      if (its == null) {
        missing.add(new MissingServer(reply.getKey().value(), reply.getValue().missing()));
      } else {
        used += its.usedBytes();
        saved += its.savedBytes();
        coldSaved += its.coldSavedBytes();
      }
    }
    exchange.answer(
        new CompressionEstimateView(
            volume.name().value(),
            used,
            Math.max(0, used - saved),
            Math.max(0, used - coldSaved),
            missing));
  }

  private Estimate estimateHere(DiskCompression disks, VolumeId lineage) throws Exception {
    if (!estimating.tryAcquire()) {
      throw new Problem(429, "it is making another estimate; try again in a few seconds");
    }
    try {
      long used = disks.usedBytes(lineage);
      CompressionEstimate estimate =
          disks.estimate(lineage).get(ESTIMATE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return new Estimate(used, estimate.savedBytes(), estimate.coldSavedBytes());
    } catch (TimeoutException e) {
      throw new Problem(504, "its disks are too slow for an estimate");
    } finally {
      estimating.release();
    }
  }

  /**
   * Refuses to switch compression off if a disk lacks the space.
   *
   * @throws Problem 409
   */
  public void requireChangeable(Volume before, Volume after) {
    CompressionMode wanted = CompressionMode.of(after.live());
    if (wanted == CompressionMode.OFF && wanted != CompressionMode.of(before.live())) {
      requireSpace(before);
    }
  }

  /** A server that doesn't answer stops decompressing by itself in time. */
  private void requireSpace(Volume before) {
    List<String> shortages = new ArrayList<>();
    GatheredReplies.ask(status, peers, SHORTAGES, LineageQuery.of(before))
        .views()
        .forEach(disks -> shortages.addAll(List.of(disks)));
    if (!shortages.isEmpty()) {
      throw new Problem(
          409,
          "no-space-to-decompress",
          "volume '%s' stays compressed, since its data would fill disks beyond %d %%: %s; add a disk, or delete volumes and purge them from the trash"
              .formatted(before.name(), Fullness.Level.FILLING.percent(), Words.listed(shortages)));
    }
  }
}
