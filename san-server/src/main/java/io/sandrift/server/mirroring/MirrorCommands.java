package io.sandrift.server.mirroring;

import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Offer;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.SourceVolumes;
import io.sandrift.server.mirroring.site.StandbyGuard;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirrorSettings;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.SiteRole;
import io.sandrift.server.mirroring.transfer.Round;
import io.sandrift.server.mirroring.transfer.Verifier;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Carries out an administrator's requests about mirrors, other than changes of role. Safe for all
 * threads; blocks.
 */
public final class MirrorCommands {

  private final Site site;
  private final MirrorRecords records;
  private final Pairs pairs;
  private final RoleChanges roles;
  private final PointCommands points;
  private final Round round;
  private final PeerWatch peer;
  private final SourceVolumes source;

  MirrorCommands(
      Site site,
      MirrorRecords records,
      Pairs pairs,
      RoleChanges roles,
      PointCommands points,
      Round round) {
    this.site = site;
    this.records = records;
    this.pairs = pairs;
    this.roles = roles;
    this.points = points;
    this.round = round;
    this.peer = new PeerWatch(site, records, pairs);
    this.source = new SourceVolumes(site, records);
  }

  /**
   * Creates an active mirror, or returns the one that the same request has made.
   *
   * @param volumes empty if the settings have a label
   */
  public Mirror create(String name, String pair, List<Volume> volumes, MirrorSettings settings) {
    Names.requireName("mirror name", name);
    if (volumes.isEmpty() == settings.label().isEmpty()) {
      throw MirrorException.invalid(
          "name the mirror's volumes, or select them by a label, but not both");
    }
    volumes.stream().map(Volume::requireLive).forEach(source::requireComplete);
    Messages.State other = pairs.link(pair).call(LinkCall.STATE, new Messages.StateRequest(null));
    site.catchUp();
    Mirror empty =
        Mirror.create(Names.newMirrorId(), name, pair, settings, SiteRole.FIRST, site.now());
    Mirror wanted = source.withCurrentVolumes(source.withVolumes(empty, volumes));
    Optional<Mirror> same =
        records.cachedOfPair(pair).stream()
            .filter(its -> its.name().equals(name) && its.settings().equals(settings))
            .filter(its -> volumes.isEmpty() || its.volumes().equals(wanted.volumes()))
            .findAny();
    if (same.isEmpty() && other.mirrors().stream().anyMatch(report -> report.name().equals(name))) {
      throw MirrorException.refused(
          "site '%s' has a mirror '%s' already; delete it there, or choose another name",
          pair, name);
    }
    return same.orElseGet(() -> records.create(wanted));
  }

  /** Changes the interval and the named volumes at the active site, and the keep time at either. */
  public Mirror set(
      String name,
      OptionalLong intervalSeconds,
      Optional<List<Volume>> volumes,
      OptionalLong keepSeconds) {
    Mirror seen = records.named(name);
    if (intervalSeconds.isPresent() || volumes.isPresent()) {
      require(seen, MirrorRole.ACTIVE, "changed");
    }
    if (volumes.isPresent()
        && !seen.settings().label().isEmpty()
        && !onlyAddsForeign(seen, volumes.get())) {
      throw MirrorException.invalid(
          "mirror '%s' has the volumes with the label %s; change their labels instead",
          name, seen.settings().label());
    }
    if (volumes.filter(List::isEmpty).isPresent()) {
      throw MirrorException.invalid(
          "a mirror needs a volume; to end it, run 'sandrift mirror delete %s'", name);
    }
    for (Volume volume : volumes.orElse(List.of())) {
      MarkRules.require(
          volume.requireLive().name(), site.imports().read(volume.id()), MarkRules.Action.COPY);
    }

    return records.change(
        seen,
        now -> {
          Mirror changed =
              now.requireGenerationOf(seen)
                  .change(
                      draft -> {
                        intervalSeconds.ifPresent(
                            seconds ->
                                draft.settings =
                                    new MirrorSettings(seconds, now.settings().label()));
                        keepSeconds.ifPresent(
                            seconds -> draft.retention = now.retention().keeping(seconds));
                      });
          return volumes.map(wanted -> source.withVolumes(changed, wanted)).orElse(changed);
        });
  }

  private boolean onlyAddsForeign(Mirror mirror, List<Volume> wanted) {
    List<VolumeId> ids = wanted.stream().map(Volume::id).toList();
    List<VolumeId> members = source.choice(mirror).volumes().stream().map(Volume::id).toList();
    List<VolumeId> added = ids.stream().filter(id -> !members.contains(id)).toList();
    return ids.containsAll(members) && !added.isEmpty() && mirror.foreign().containsAll(added);
  }

  /**
   * Ends a mirror at this site, and erases no volume. A standby's volumes open at their last point.
   *
   * @param isForced whether the other site needn't confirm that it has ended the mirror
   * @param deletesPoints whether the points that it has received go too, or become ordinary
   *     snapshots
   */
  public void delete(String name, boolean isForced, boolean deletesPoints) {
    Mirror mirror = records.named(name);
    if (!mirror.is(MirrorRole.ACTIVE)) {
      Optional<Mirror> refreshed = peer.tryRefresh(mirror);
      mirror = refreshed.orElse(mirror);
      MirrorReport report = mirror.peer();
      if (refreshed.isEmpty() && !isForced) {
        throw MirrorException.refused(
            "site '%s' can't confirm that it has ended the mirror; if that site is gone, repeat with --force",
            mirror.pair());
      }
      if (refreshed.isPresent()
          && report != null
          && (!report.site().is(MirrorRole.STANDBY) || mirror.site().hasHandedOver())) {
        throw MirrorException.refused(
            "site '%s' still has mirror '%s'; delete it at the active site first",
            mirror.pair(), name);
      }
    }
    String received = mirror.is(MirrorRole.STANDBY) ? mirror.newestPointName() : "";
    UnaryOperator<Mirror> releasing = last -> points.releaseAll(last, received, deletesPoints);
    if (mirror.is(MirrorRole.ACTIVE)
        || (mirror.is(MirrorRole.STANDBY) && mirror.points().isEmpty())) {
      records.delete(releasing.apply(new StandbyGuard(site, records).saveUsersData(mirror)));
    } else {
      roles.openAndDelete(mirror, releasing);
    }
    site.findAll(mirror.inactive()).stream()
        .filter(volume -> site.imports().cached(volume.id()).isPresent())
        .forEach(site.standbys()::fence);
  }

  /**
   * @param isForced whether mirrors may stay. They stop, until they are deleted or the sites pair
   *     again
   */
  public void unpair(String name, boolean isForced) {
    Pair pair = pairs.named(name);
    List<String> mirrors =
        isForced
            ? List.of()
            : records.readOfPair(name).stream().map(Mirror::name).sorted().toList();
    if (!mirrors.isEmpty()) {
      throw MirrorException.refused(
          "site '%s' still has the mirrors %s here; run 'sandrift mirror delete' first, or shut that site out with --force",
          name, Words.listed(mirrors));
    }
    pairs.remove(pair);
  }

  /** Begins a round now, instead of at the end of the interval. */
  public Mirror sync(String name) {
    return records.edit(records.named(name), draft -> draft.syncRequests++);
  }

  public Mirror verify(String name) {
    Mirror mirror = require(records.named(name), MirrorRole.STANDBY, "verified");
    newestPoint(mirror);
    return records.edit(
        mirror,
        draft ->
            draft.verification =
                Objects.requireNonNullElse(draft.verification, Verifier.begin(mirror)));
  }

  /**
   * Makes the existing volumes that have the names of the mirror's volumes its standbys.
   *
   * @param vacate throws if hosts have a volume
   */
  public Mirror adopt(String name, Consumer<Volume> vacate) {
    Mirror mirror = require(records.named(name), MirrorRole.STANDBY, "given volumes");
    String snapshot = Names.stamped("before-mirror", site.now());
    List<MirroredVolume> adopted = new ArrayList<>();
    for (Offer.Part part : round.ask(mirror, false).parts()) {
      Volume volume = site.catalog().find(part.name()).orElse(null);
      if (volume != null
          && mirror.volume(part.key()).flatMap(member -> site.find(member.id())).isEmpty()
          && records.closing(volume).isEmpty()) {
        requireAdoptable(volume, part);
        Optional<String> attached = site.hosts().detachAdvice(volume, "this site");
        if (attached.isPresent()) {
          throw MirrorException.refused(
              "volume '%s' can't be adopted: %s", volume.name(), attached.get());
        }
        vacate.accept(volume);
        adopted.add(MirroredVolume.of(part.key(), volume.id()).savingAs(snapshot));
      }
    }
    // A restored backup has the openness of its origin, which nobody has chosen for a standby.
    adopted.stream()
        .map(MirroredVolume::id)
        .filter(id -> site.access().of(id).isOpen())
        .forEach(site.access()::startInheriting);
    Mirror closed =
        records.edit(
            mirror,
            draft -> {
              adopted.forEach(volume -> draft.addInactive(volume, mirror));
              draft.health = draft.health.succeeded();
              draft.syncRequests++;
            });
    return new StandbyGuard(site, records).saveUsersData(closed);
  }

  private static void requireAdoptable(Volume volume, Offer.Part part) {
    volume.requireLive().requireUnprotected("overwritten");
    int blockBytes = part.spec().fixed().blockBytes();
    if (volume.fixed().blockBytes() != blockBytes) {
      throw MirrorException.refused(
          "volume '%s' has blocks of %d bytes, and its source of %d; rename it, and the mirror makes a new one",
          volume.name(), volume.fixed().blockBytes(), blockBytes);
    }
  }

  static RecoveryPoint newestPoint(Mirror mirror) {
    return mirror
        .newestPoint()
        .orElseThrow(
            () ->
                MirrorException.refused(
                    "mirror '%s' has no complete recovery point here yet; wait for its first copy",
                    mirror.name()));
  }

  static Mirror require(Mirror mirror, MirrorRole role, String action) {
    if (!mirror.is(role)) {
      throw MirrorException.refused(
          "mirror '%s' is %s here, and can be %s only at the %s site",
          mirror.name(), mirror.site().role(), action, role);
    }
    return mirror;
  }
}
