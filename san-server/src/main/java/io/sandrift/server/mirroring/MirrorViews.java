package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorDiagnosis;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Position;
import io.sandrift.server.mirroring.state.Verification;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorList;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import io.sandrift.volume.mirroring.PairView;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes mirrors and pairs for the admin API, the alerts and the metrics. Safe for all threads;
 * only {@link #named} blocks.
 */
public final class MirrorViews {

  private final Site site;
  private final MirrorRecords records;
  private final Pairs pairs;

  MirrorViews(Site site, MirrorRecords records, Pairs pairs) {
    this.site = site;
    this.records = records;
    this.pairs = pairs;
  }

  public MirrorList list() {
    Set<VolumeId> mirrored =
        records.cached().stream()
            .flatMap(Mirror::allVolumes)
            .map(MirroredVolume::id)
            .collect(Collectors.toSet());
    long unmirrored =
        site.cache().volumes().stream()
            .filter(volume -> !volume.isDeleted() && !mirrored.contains(volume.id()))
            .count();
    return new MirrorList(all(), pairs.cached().stream().map(this::of).toList(), (int) unmirrored);
  }

  /** Sorted by name. */
  public List<MirrorView> all() {
    return records.cached().stream()
        .sorted(Comparator.comparing(Mirror::name))
        .map(this::of)
        .toList();
  }

  /**
   * @param asksPeer whether to poll the other site first
   */
  public MirrorView named(String name, boolean asksPeer) {
    Mirror mirror = records.named(name);
    return of(
        asksPeer ? new PeerWatch(site, records, pairs).tryRefresh(mirror).orElse(mirror) : mirror);
  }

  public PairView of(Pair pair) {
    return new PairView(
        pair.name(),
        pair.localName(),
        pair.endpoint().addresses(),
        pair.limits().quotaBytes(),
        records.standbyBytes(pair.name()),
        pair.limits().bytesPerSecond(),
        pair.failure().isEmpty() ? pair.refusal() : pair.failure());
  }

  public MirrorView of(Mirror mirror) {
    Instant now = site.now();
    String linkFailure =
        pairs
            .cached(mirror.pair())
            .map(Pair::failure)
            .orElse("site '" + mirror.pair() + "' isn't paired");
    MirrorDiagnosis diagnosis = MirrorDiagnosis.of(mirror, linkFailure, now);
    MirrorReport peer = mirror.peer();
    // The standby does the work, so the active site shows what that reports.
    MirrorReport standby = mirror.is(MirrorRole.STANDBY) || peer == null ? mirror.report() : peer;
    Position transfer = standby.transfer();
    Verification verification = mirror.verification();
    Instant syncedAt = mirror.syncedAt();
    return new MirrorView(
        mirror.name(),
        mirror.pair(),
        mirror.site().role(),
        peer == null || !linkFailure.isEmpty() ? null : peer.site().role(),
        mirror.site().epoch(),
        diagnosis.state(),
        diagnosis.advice(),
        syncedAt,
        syncedAt == null ? null : Math.max(0, Duration.between(syncedAt, now).toSeconds()),
        mirror.settings().intervalSeconds(),
        mirror.settings().label(),
        site.findAll(mirror.volumes().isEmpty() ? mirror.inactive() : mirror.volumes()).stream()
            .map(volume -> volume.name().value())
            .toList(),
        points(mirror),
        transfer == null ? null : transfer.view(),
        verification == null ? null : verification.position().view(),
        standby.health().verified(),
        standby.health().differingBytes());
  }

  static List<MirrorView.Point> points(Mirror mirror) {
    return Stream.concat(
            mirror.kept().stream().filter(point -> mirror.point(point.name()).isEmpty()),
            mirror.points().stream().map(point -> new MirrorView.Point(point.name(), point.asOf())))
        .toList();
  }

  /** Why a volume must get no new host: its site has the lower epoch in a split brain. */
  public Optional<String> attachmentRefusal(Volume volume) {
    return records.cached().stream()
        .filter(Mirror::hasLostSplitBrain)
        .filter(
            mirror -> mirror.volumes().stream().anyMatch(member -> member.id().equals(volume.id())))
        .findAny()
        .map(
            mirror ->
                "site '%1$s' has taken volume '%2$s' over; run 'sandrift mirror demote %3$s' here, or keep this site with 'sandrift mirror promote %3$s --force'"
                    .formatted(mirror.pair(), volume.name(), mirror.name()));
  }
}
