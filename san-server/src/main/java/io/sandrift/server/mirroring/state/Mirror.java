package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One site's record of a mirror. All of it changes by one compare-and-set, so any server can finish
 * a step that another has begun.
 *
 * @param pair the other site's name
 * @param generation rises with each change of the role. A step that was begun in an earlier
 *     generation must not take effect
 * @param since when the role last changed
 * @param volumes at a standby, those of its newest point
 * @param inactive the standby volumes that the newest point lacks, because they are just joining or
 *     have left. They stay closed in every role
 * @param trashed at the active site, the named volumes that are in the trash. They join again if
 *     they are restored
 * @param foreign at the active site, its own volumes that had the mirror's label when it was
 *     promoted. They join only if an administrator adds them
 * @param points the points that may serve as a base, oldest first
 * @param formerPoints the names of the last points that have left {@code points}
 * @param kept further points that a standby keeps against mistakes, oldest first
 * @param pendingPoint the point that is being taken; else empty
 * @param appliedPoint at a standby, the last point whose names and labels the volumes have got
 * @param requestedPoint the point with which this standby has asked for the active role; else
 *     empty. The other site can't make it active unasked
 * @param syncedAt the standby has every write from before this time; null if that isn't known
 * @param hasNamesake whether the other site has another mirror of this name that is no standby
 * @param peer the other site's last report; null if it lacks the mirror, or if it hasn't answered
 *     since this site was forced
 */
public record Mirror(
    String id,
    String name,
    String pair,
    MirrorSettings settings,
    SiteRole site,
    long generation,
    Instant since,
    List<MirroredVolume> volumes,
    List<MirroredVolume> inactive,
    List<MirroredVolume> trashed,
    List<VolumeId> foreign,
    List<RecoveryPoint> points,
    List<String> formerPoints,
    List<KeptPoint> kept,
    Retention retention,
    String pendingPoint,
    String appliedPoint,
    String requestedPoint,
    @Nullable Transfer transfer,
    @Nullable Verification verification,
    @Nullable Instant syncedAt,
    Health health,
    long syncRequests,
    boolean hasNamesake,
    @Nullable MirrorReport peer) {

  public static final int MAX_MIRRORS = 256;
  public static final int MAX_VOLUMES = 64;

  /** With those that have left. More would make the record too large. */
  private static final int MAX_STANDBY_VOLUMES = 32 * MAX_VOLUMES;

  /** A copy of the changeable components, for {@link #change}. */
  public static final class Draft {
    public MirrorSettings settings;
    public SiteRole site;
    public long generation;
    public Instant since;
    public List<MirroredVolume> volumes;
    public List<MirroredVolume> inactive;
    public List<MirroredVolume> trashed;
    public List<VolumeId> foreign;
    public List<RecoveryPoint> points;
    public List<KeptPoint> kept;
    public Retention retention;
    public String pendingPoint;
    public String appliedPoint;
    public String requestedPoint;
    public @Nullable Transfer transfer;
    public @Nullable Verification verification;
    public @Nullable Instant syncedAt;
    public Health health;
    public long syncRequests;
    public boolean hasNamesake;
    public @Nullable MirrorReport peer;

    private Draft(Mirror mirror) {
      settings = mirror.settings;
      site = mirror.site;
      generation = mirror.generation;
      since = mirror.since;
      volumes = mirror.volumes;
      inactive = mirror.inactive;
      trashed = mirror.trashed;
      foreign = mirror.foreign;
      points = mirror.points;
      kept = mirror.kept;
      retention = mirror.retention;
      pendingPoint = mirror.pendingPoint;
      appliedPoint = mirror.appliedPoint;
      requestedPoint = mirror.requestedPoint;
      transfer = mirror.transfer;
      verification = mirror.verification;
      syncedAt = mirror.syncedAt;
      health = mirror.health;
      syncRequests = mirror.syncRequests;
      hasNamesake = mirror.hasNamesake;
      peer = mirror.peer;
    }

    /**
     * Adds a standby volume, which replaces one of its key that was deleted.
     *
     * @param seen the record that lacked it. Another server may have added one since
     */
    public void addInactive(MirroredVolume volume, Mirror seen) {
      List<MirroredVolume> all = Stream.concat(volumes.stream(), inactive.stream()).toList();
      Optional<MirroredVolume> present =
          all.stream().filter(each -> each.key().equals(volume.key())).findAny();
      if (!present.equals(seen.volume(volume.key())) && !present.equals(Optional.of(volume))) {
        throw MirrorException.superseded(seen.name);
      }
      if (all.size() >= MAX_STANDBY_VOLUMES) {
        throw MirrorException.refused(
            "mirror '%s' has %d standby volumes, which is the limit; at the standby, open those that have left with 'sandrift mirror release %s NAME'",
            seen.name, MAX_STANDBY_VOLUMES, seen.name);
      }
      Predicate<MirroredVolume> isOther = each -> !each.key().equals(volume.key());
      volumes = volumes.stream().filter(isOther).toList();
      inactive = Stream.concat(inactive.stream().filter(isOther), Stream.of(volume)).toList();
    }

    public void changeVolumes(UnaryOperator<MirroredVolume> change) {
      volumes = volumes.stream().map(change).toList();
      inactive = inactive.stream().map(change).toList();
    }

    /** Makes a point the only one, and its volumes those that a promotion opens. */
    public void settleOn(RecoveryPoint point) {
      List<MirroredVolume> all = Stream.concat(volumes.stream(), inactive.stream()).toList();
      volumes =
          point.keys().stream()
              .flatMap(key -> all.stream().filter(each -> each.key().equals(key)))
              .map(each -> each.with(null))
              .toList();
      inactive =
          all.stream()
              .filter(each -> !point.keys().contains(each.key()))
              .map(this::departing)
              .toList();
      points = List.of(point);
      transfer = null;
    }

    private MirroredVolume departing(MirroredVolume volume) {
      String lastPoint =
          points.stream()
              .filter(point -> point.part(volume.key()).isPresent())
              .map(RecoveryPoint::name)
              .reduce("", (older, newer) -> newer);
      return volume.departure() == null ? volume.with(Departure.after(lastPoint)) : volume;
    }
  }

  public Mirror {
    volumes = List.copyOf(volumes);
    inactive = List.copyOf(inactive);
    points = List.copyOf(points);
    kept = List.copyOf(kept);
    // The records of 0.7 lack these.
    trashed = List.copyOf(Objects.requireNonNullElse(trashed, List.of()));
    formerPoints = List.copyOf(Objects.requireNonNullElse(formerPoints, List.of()));
    retention = Objects.requireNonNullElse(retention, Retention.DEFAULT);
    // The records of 0.8 lack this.
    foreign = List.copyOf(Objects.requireNonNullElse(foreign, List.of()));
  }

  /** A mirror without volumes. Its generation is above any that a deleted namesake had. */
  public static Mirror create(
      String id, String name, String pair, MirrorSettings settings, SiteRole site, Instant now) {
    return new Mirror(
        id,
        name,
        pair,
        settings,
        site,
        now.toEpochMilli(),
        now,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Retention.DEFAULT,
        "",
        "",
        "",
        null,
        null,
        null,
        Health.NEW,
        0,
        false,
        null);
  }

  public Mirror change(Consumer<Draft> edit) {
    Draft draft = new Draft(this);
    edit.accept(draft);
    return new Mirror(
        id,
        name,
        pair,
        draft.settings,
        draft.site,
        draft.generation,
        draft.since,
        draft.volumes,
        draft.inactive,
        draft.trashed,
        draft.foreign,
        draft.points,
        PointRules.former(formerPoints, points, draft.points),
        draft.kept,
        draft.retention,
        draft.pendingPoint,
        draft.appliedPoint,
        draft.requestedPoint,
        draft.transfer,
        draft.verification,
        draft.syncedAt,
        draft.health,
        draft.syncRequests,
        draft.hasNamesake,
        draft.peer);
  }

  /** This mirror after a rule of {@link MirrorRules}, with all that follows from the new role. */
  public Mirror in(SiteRole next, Instant now) {
    if (next.role() == site.role()) {
      return change(draft -> draft.site = next);
    }
    return change(
        draft -> {
          draft.site = next;
          draft.generation++;
          draft.since = now;
          draft.pendingPoint = "";
          draft.requestedPoint = "";
          draft.verification = null;
          draft.retention = retention.counted(null);
          draft.health = health.succeeded();
          if (next.is(MirrorRole.STANDBY)) {
            draft.syncedAt = next.hasHandedOver() ? now : null;
            draft.trashed = List.of();
            draft.foreign = List.of();
            draft.appliedPoint = "";
          }
          if (next.is(MirrorRole.STANDBY) && !next.hasHandedOver()) {
            String diverged = Names.stamped("diverged", now);
            draft.volumes = volumes.stream().map(volume -> volume.savingAs(diverged)).toList();
          }
          if (next.is(MirrorRole.ACTIVE)) {
            draft.changeVolumes(volume -> volume.following(null));
          }
        });
  }

  public boolean is(MirrorRole role) {
    return site.is(role);
  }

  /**
   * Returns this record, for a step that began with an earlier one.
   *
   * @throws MirrorException if the role has changed since
   */
  public Mirror requireGenerationOf(Mirror earlier) {
    if (generation != earlier.generation) {
      throw MirrorException.superseded(name);
    }
    return this;
  }

  public Stream<MirroredVolume> allVolumes() {
    return Stream.concat(volumes.stream(), inactive.stream());
  }

  public Optional<MirroredVolume> volume(VolumeId key) {
    return allVolumes().filter(volume -> volume.key().equals(key)).findAny();
  }

  /** The inactive volumes, apart from those that are just joining or returning. */
  public List<MirroredVolume> departed() {
    Set<VolumeId> arriving =
        transfer == null
            ? Set.of()
            : transfer.parts().stream().map(Transfer.Part::id).collect(Collectors.toSet());
    return inactive.stream()
        .filter(
            volume ->
                !is(MirrorRole.STANDBY)
                    || (volume.departure() != null && !arriving.contains(volume.id())))
        .toList();
  }

  List<MirroredVolume> inactiveAmong(Collection<VolumeId> keys) {
    return inactive.stream().filter(volume -> keys.contains(volume.key())).toList();
  }

  public boolean hasDeparted(VolumeId volume) {
    return departed().stream().anyMatch(member -> member.id().equals(volume));
  }

  /** The keys of the departed volumes that stay until an administrator releases them. */
  public Set<VolumeId> heldKeys() {
    return inactive.stream()
        .filter(MirroredVolume::staysUntilReleased)
        .map(MirroredVolume::key)
        .collect(Collectors.toSet());
  }

  /** At a standby, the {@linkplain SourceTraits#outline outline} of the newest point's volumes. */
  public String receivedOutline() {
    Map<VolumeId, SourceTraits> sources = new HashMap<>();
    for (MirroredVolume volume : volumes) {
      if (volume.source() != null) {
        sources.put(volume.key(), volume.source());
      }
    }
    return SourceTraits.outline(sources);
  }

  /** The volumes that have this mirror's import mark. */
  public Set<VolumeId> closedVolumes() {
    return (is(MirrorRole.ACTIVE) ? inactive.stream() : allVolumes())
        .map(MirroredVolume::id)
        .collect(Collectors.toSet());
  }

  public Optional<RecoveryPoint> point(String pointName) {
    return points.stream().filter(point -> point.name().equals(pointName)).findAny();
  }

  public Optional<RecoveryPoint> newestPoint() {
    return points.isEmpty() ? Optional.empty() : Optional.of(points.get(points.size() - 1));
  }

  /** Empty if there is no point. */
  public String newestPointName() {
    return newestPoint().map(RecoveryPoint::name).orElse("");
  }

  /** Whether the snapshots of this name are needed. A point that was dropped never returns. */
  public boolean holds(String pointName) {
    return uses(pointName) || keeps(pointName);
  }

  public boolean keeps(String pointName) {
    return kept.stream().anyMatch(point -> point.name().equals(pointName));
  }

  /** Whether a round or a promotion needs the snapshots of this name. */
  public boolean uses(String pointName) {
    return point(pointName).isPresent()
        || pendingPoint.equals(pointName)
        || (transfer != null && transfer.point().equals(pointName));
  }

  /** Whether hosts can write at both sites, as far as this site knows. */
  public boolean hasSplitBrain() {
    return peer != null && site.admitsWrites() && peer.site().admitsWrites();
  }

  /** Whether this site has the lower epoch in a split brain. */
  public boolean hasLostSplitBrain() {
    return peer != null && hasSplitBrain() && site.epoch() < peer.site().epoch();
  }

  public MirrorReport report(Readiness readiness) {
    boolean isStandby = is(MirrorRole.STANDBY);
    return new MirrorReport(
        id,
        name,
        settings,
        site,
        isStandby ? newestPointName() : "",
        isStandby && syncedAt != null,
        isStandby && transfer != null ? transfer.position() : null,
        health,
        syncRequests,
        readiness);
  }

  /** This mirror after the other site's report; null says that it lacks the mirror. */
  public Mirror observing(@Nullable MirrorReport report, Instant now) {
    if (report == null) {
      return change(draft -> draft.peer = null);
    }
    String requested = requestedPoint.equals(newestPointName()) ? requestedPoint : "";
    Mirror next = in(MirrorRules.observe(site, requested, report.site()), now);
    return next.change(
        draft -> {
          draft.peer = report;
          if (next.is(MirrorRole.STANDBY) && report.site().offersPoints()) {
            draft.settings = report.settings();
          } else if (next.site.offersPoints() && report.site().epoch() == next.site.epoch()) {
            draft.syncedAt =
                report.hasCopy()
                    ? point(report.newestPoint()).map(RecoveryPoint::asOf).orElse(syncedAt)
                    : null;
          }
        });
  }
}
