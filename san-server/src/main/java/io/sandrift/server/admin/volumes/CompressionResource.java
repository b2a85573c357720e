package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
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
  private static final String ESTIMATE = "admin.compression-estimate";
  private static final String SHORTAGES = "admin.compression-shortages";
  private static final Duration ESTIMATE_TIMEOUT = Duration.ofSeconds(15);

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
    peers.serve(ESTIMATE, (from, question) -> estimateHere(disks, lineage(question)));
    peers.serve(
        SHORTAGES, (from, question) -> Json.MAPPER.valueToTree(disks.shortages(lineage(question))));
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
    for (Map.Entry<ServerId, PeerQueries.Reply> reply :
        peers.askAll(status.running(), ESTIMATE, question(volume), ESTIMATE_TIMEOUT).entrySet()) {
      JsonNode its = reply.getValue().view();
      if (its == null) {
        missing.add(new MissingServer(reply.getKey().value(), reply.getValue().missing()));
      } else {
        used += its.path("usedBytes").asLong();
        saved += its.path("savedBytes").asLong();
        coldSaved += its.path("coldSavedBytes").asLong();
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

  private JsonNode estimateHere(DiskCompression disks, VolumeId lineage) throws Exception {
    if (!estimating.tryAcquire()) {
      throw new Problem(429, "it is making another estimate; try again in a few seconds");
    }
    try {
      long used = disks.usedBytes(lineage);
      CompressionEstimate estimate =
          disks.estimate(lineage).get(ESTIMATE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return Json.MAPPER
          .createObjectNode()
          .put("usedBytes", used)
          .put("savedBytes", estimate.savedBytes())
          .put("coldSavedBytes", estimate.coldSavedBytes());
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
    GatheredReplies.ask(status, peers, SHORTAGES, question(before))
        .views()
        .forEach(disks -> disks.forEach(words -> shortages.add(words.asText())));
    if (!shortages.isEmpty()) {
      throw new Problem(
          409,
          "no-space-to-decompress",
          "volume '%s' stays compressed, since its data would fill disks beyond %d %%: %s; add a disk, or delete volumes and purge them from the trash"
              .formatted(before.name(), Fullness.Level.FILLING.percent(), Words.listed(shortages)));
    }
  }

  private static JsonNode question(Volume volume) {
    return Json.MAPPER.createObjectNode().put("lineage", volume.lineage().toString());
  }

  private static VolumeId lineage(JsonNode question) {
    return VolumeId.parse(question.path("lineage").asText());
  }
}
