package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.Views;
import io.sandrift.volume.api.volumes.VolumeRecoveryRequest;
import io.sandrift.volume.api.volumes.VolumeRecoveryView;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.LineageDamage;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.redundancy.ForcedRecovery;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /v1/volumes/{name}/recovery}: previews or runs a forced {@link ForcedRecovery},
 * which brings an unavailable volume back from one server's replicas and accepts the loss of newer
 * data.
 */
public final class RecoveryResource implements AdminResource {

  private static final Logger log = LoggerFactory.getLogger(RecoveryResource.class);
  private static final String PATH = "/v1/volumes/{name}/recovery";
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  /** How often the map is read again when other partitions change meanwhile. */
  private static final int ATTEMPTS = 20;

  private final VolumeCatalog catalog;
  private final PartitionMaps maps;
  private final RedundancyQuery redundancies;
  private final ServerStatus status;
  private final ZooKeeperStatus coordination;
  private final LineageLookup lineageLookup;
  private final DamageMarks damage;

  public RecoveryResource(
      VolumeCatalog catalog,
      PartitionMaps maps,
      RedundancyQuery redundancies,
      ServerStatus status,
      ZooKeeperStatus coordination,
      LineageLookup lineageLookup,
      DamageMarks damage) {
    this.damage = damage;
    this.catalog = catalog;
    this.maps = maps;
    this.redundancies = redundancies;
    this.status = status;
    this.coordination = coordination;
    this.lineageLookup = lineageLookup;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get(PATH, Role.VIEWER, this::preview).post(PATH, Role.ADMIN, this::recover);
  }

  private void preview(Exchange exchange) {
    coordination.require();
    Volume volume = VolumesResource.find(exchange, catalog);
    String from =
        exchange
            .parameter("from")
            .orElseThrow(() -> new Problem(400, "say whose copies to keep: ?from=SERVER"));
    ForcedRecovery recovery = plan(volume, RequestBody.serverId(from));
    List<String> saidOff =
        exchange.parameter("isOff").map(list -> List.of(list.split(",", -1))).orElse(List.of());
    exchange.answer(view(volume, recovery, obstacle(recovery, saidOff).orElse(null)));
  }

  private void recover(Exchange exchange) {
    coordination.require();
    VolumeRecoveryRequest body = exchange.body(VolumeRecoveryRequest.class);
    Volume volume = VolumesResource.find(exchange, catalog);
    if (!body.acceptLoss()) {
      throw new Problem(422, "a recovery loses data: GET shows which; then send acceptLoss: true");
    }
    ForcedRecovery recovery = plan(volume, RequestBody.serverId(body.from()));
    Optional<String> obstacle = obstacle(recovery, body.isOff());
    if (obstacle.isPresent()) {
      throw refused(obstacle.get());
    }
    if (body.fingerprint() != null && !body.fingerprint().equals(recovery.fingerprint())) {
      throw changed();
    }
    write(volume, recovery);
    List<Integer> taken =
        recovery.recoveredPartitions().stream().map(PartitionHealth::number).toList();
    log.warn(
        "Volume '{}': {} has accepted the loss of data; partitions {} continue with the data that {} has",
        volume.name(),
        exchange.caller().name(),
        taken,
        recovery.from());
    redundancies.await(
        volume,
        now -> taken.stream().allMatch(number -> now.partitions().get(number).hasPrimary()),
        SETTLE_TIMEOUT);
    exchange.answer(view(volume, recovery, null));
  }

  /** Whether a volume may have lost data, without asking ZooKeeper. */
  public static boolean isDamaged(Volume volume, DamageMarks marks, CatalogCache catalogCache) {
    LineageDamage damage = marks.cached(volume.lineage());
    return !damage.equals(LineageDamage.NONE)
        && damage.affects(catalogCache.lineage(volume.lineage()), volume.id());
  }

  private ForcedRecovery plan(Volume volume, ServerId from) {
    redundancies.open(volume);
    PartitionMap map = VolumeMapResource.find(volume, maps);
    RedundancyQuery.Poll survey = redundancies.poll(List.of(volume));
    if (!survey.answering().contains(from)) {
      throw refused(
          "no server '"
              + from
              + "' answers; recover from one of "
              + Words.listed(survey.answering()));
    }
    return ForcedRecovery.of(survey.of(volume, map), from);
  }

  private Optional<String> obstacle(ForcedRecovery recovery, List<String> saidOff) {
    return recovery.obstacle(
        saidOff.stream().map(RequestBody::serverId).collect(Collectors.toSet()),
        Set.copyOf(status.running()));
  }

  private void write(Volume volume, ForcedRecovery recovery) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      PartitionMap after =
          recovery
              .appliedTo(VolumeMapResource.find(volume, maps))
              .orElseThrow(RecoveryResource::changed);
      if (recovery.losesFlushedData()) {
        damage.markAll(volume.lineage());
      }
      if (maps.replace(volume.name(), after).isPresent()) {
        return;
      }
    }
    throw changed();
  }

  private VolumeRecoveryView view(
      Volume volume, ForcedRecovery recovery, @Nullable String obstacle) {
    return new VolumeRecoveryView(
        volume.name().value(),
        recovery.from().value(),
        recovery.fingerprint(),
        recovery.recoveredPartitions().size(),
        volume.fixed().partitions(),
        Views.texts(recovery.mustBeOff()),
        Views.texts(recovery.abandonedServers()),
        List.copyOf(recovery.unseenDisks()),
        recovery.steps().stream().map(RecoveryResource::view).toList(),
        Views.relatives(volume, lineageLookup.of(volume)),
        obstacle);
  }

  private static VolumeRecoveryView.Partition view(ForcedRecovery.Step step) {
    return new VolumeRecoveryView.Partition(
        step.partition().number(),
        step.copy().toString(),
        step.outcome(),
        step.better().map(ServerId::value).orElse(null));
  }

  private static Problem changed() {
    return refused("the volume's copies have changed meanwhile; look again, and repeat");
  }

  private static Problem refused(String why) {
    return new Problem(409, "recovery-refused", why);
  }
}
