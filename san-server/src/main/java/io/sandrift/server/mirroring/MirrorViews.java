package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.ReadinessCheck;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.SourceVolumes;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorDiagnosis;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.PointContents;
import io.sandrift.server.mirroring.state.Position;
import io.sandrift.server.mirroring.state.PromotionRules;
import io.sandrift.server.mirroring.state.Readiness;
import io.sandrift.server.mirroring.state.Verification;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.mirrors.MirrorList;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes mirrors and pairs for the admin API, the alerts and the metrics. Safe for all threads;
 * only {@link #named} blocks.
 */
public final class MirrorViews {

  /** What the alerts and the metrics need to know of a mirror. */
  public record Summary(
      String name, MirrorRole role, List<String> volumes, MirrorDiagnosis diagnosis) {}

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
  private List<MirrorView> all() {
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

  /** Finds the mirror that a volume belongs to or has left, among the mirrors as they are now. */
  public Function<Volume, Optional<VolumeView.Membership>> memberships() {
    Map<VolumeId, Mirror> mirrors = new HashMap<>();
    records
        .cached()
        .forEach(mirror -> mirror.allVolumes().forEach(member -> mirrors.put(member.id(), mirror)));
    return volume ->
        Optional.ofNullable(mirrors.get(volume.id()))
            .map(
                mirror ->
                    new VolumeView.Membership(
                        mirror.name(),
                        mirror.pair(),
                        OpenEnum.of(mirror.site().role()),
                        mirror.hasDeparted(volume.id())));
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

  /** The state of each mirror, without the rest of its view, which costs much more. */
  public List<Summary> summaries() {
    return records.cached().stream()
        .sorted(Comparator.comparing(Mirror::name))
        .map(
            mirror ->
                new Summary(
                    mirror.name(),
                    mirror.site().role(),
                    names(site.findAll(mirror.volumes())),
                    diagnosis(mirror)))
        .toList();
  }

  public MirrorView of(Mirror mirror) {
    MirrorDiagnosis diagnosis = diagnosis(mirror);
    MirrorReport peer = mirror.peer();
    // The standby does the work, so the active site shows what that reports.
    MirrorReport standby =
        mirror.is(MirrorRole.STANDBY) || peer == null ? mirror.report(Readiness.UNKNOWN) : peer;
    Position transfer = standby.transfer();
    Verification verification = mirror.verification();
    PointContents contents = new KeptSnapshots(site).contents(mirror);
    return new MirrorView(
        mirror.name(),
        pairs.cached(mirror.pair()).map(Pair::localName).orElse(""),
        mirror.pair(),
        OpenEnum.of(mirror.site().role()),
        peer == null || !linkFailure(mirror).isEmpty() ? null : OpenEnum.of(peer.site().role()),
        mirror.site().epoch(),
        peer == null ? null : peer.site().epoch(),
        OpenEnum.of(diagnosis.state()),
        diagnosis.problems().stream().findFirst().map(MirrorView.Problem::cause).orElse(null),
        diagnosis.advice(),
        diagnosis.problems(),
        mirror.syncedAt(),
        lagSeconds(mirror),
        mirror.settings().intervalSeconds(),
        mirror.retention().keepSeconds(),
        mirror.settings().label(),
        volumeNames(mirror),
        departed(mirror),
        points(mirror, contents),
        mirror.is(MirrorRole.STANDBY)
            ? PromotionRules.usualPoint(mirror, contents).orElse(null)
            : null,
        transfer == null ? null : transfer.view(),
        verification == null ? null : verification.position().view(),
        standby.health().verified(),
        standby.health().differingBytes());
  }

  private MirrorDiagnosis diagnosis(Mirror mirror) {
    String name = pairs.cached(mirror.pair()).map(Pair::localName).orElse("this site");
    Readiness readiness = new ReadinessCheck(site, records, name).of(mirror);
    return MirrorDiagnosis.of(
        mirror, new MirrorDiagnosis.Facts(name, linkFailure(mirror), readiness, site.now()));
  }

  private String linkFailure(Mirror mirror) {
    return pairs
        .cached(mirror.pair())
        .map(Pair::failure)
        .orElseGet(
            () ->
                "site '%1$s' isn't paired; to pair again, at %1$s, run 'sandrift mirror token --replace NAME', and at this site, run 'sandrift mirror pair %1$s --as NAME --replace', with this site's name"
                    .formatted(mirror.pair()));
  }

  public long longestLagSeconds() {
    return records.cached().stream()
        .mapToLong(mirror -> Objects.requireNonNullElse(lagSeconds(mirror), 0L))
        .max()
        .orElse(0);
  }

  private @Nullable Long lagSeconds(Mirror mirror) {
    Instant syncedAt = mirror.syncedAt();
    return syncedAt == null
        ? null
        : Math.max(0, Duration.between(syncedAt, site.now()).toSeconds());
  }

  /** Before its first point, a standby shows the volumes that are arriving. */
  private List<String> volumeNames(Mirror mirror) {
    boolean isFilling = mirror.is(MirrorRole.STANDBY) && mirror.points().isEmpty();
    List<Volume> volumes =
        isFilling
            ? site.findAll(mirror.inactive())
            : new SourceVolumes(site, records).choice(mirror).volumes();
    return names(volumes);
  }

  private static List<String> names(List<Volume> volumes) {
    return volumes.stream().map(volume -> volume.name().value()).toList();
  }

  private List<MirrorView.Departed> departed(Mirror mirror) {
    return mirror.departed().stream()
        .flatMap(
            member ->
                site
                    .find(member.id())
                    .map(
                        volume ->
                            new MirrorView.Departed(
                                volume.name().value(), member.staysUntilReleased()))
                    .stream())
        .toList();
  }

  /** Leaves out the kept points whose snapshots have all been deleted. */
  static List<MirrorView.Point> points(Mirror mirror, PointContents contents) {
    Set<String> held = KeepRules.held(mirror, contents);
    BiFunction<String, Instant, MirrorView.Point> view =
        (name, taken) ->
            new MirrorView.Point(name, taken, contents.of(name).size(), held.contains(name));
    // After a promotion, the point that has opened may be older than kept ones.
    Comparator<MirrorView.Point> order =
        Comparator.comparing(
            point ->
                mirror.is(MirrorRole.STANDBY) && point.name().equals(mirror.newestPointName())
                    ? Instant.MAX
                    : point.taken());
    return Stream.concat(
            mirror.kept().stream()
                .filter(
                    point ->
                        mirror.point(point.name()).isEmpty()
                            && !contents.of(point.name()).isEmpty())
                .map(point -> view.apply(point.name(), point.asOf())),
            mirror.points().stream().map(point -> view.apply(point.name(), point.asOf())))
        .sorted(order)
        .toList();
  }
}
