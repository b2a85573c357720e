package io.sandrift.server.mirroring.site;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.mirroring.state.Cause;
import io.sandrift.server.mirroring.state.DepartureRules;
import io.sandrift.server.mirroring.state.KeptPoint;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Readiness;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds what this site can see by itself of whether a failover would work. Doesn't block.
 *
 * @param name this site's, as the advice calls it
 */
public record ReadinessCheck(Site site, MirrorRecords records, String name) {

  public Readiness of(Mirror mirror) {
    List<MirrorView.Problem> problems = new ArrayList<>();
    depleted(mirror).ifPresent(problems::add);
    rewound(mirror).ifPresent(problems::add);
    if (mirror.is(MirrorRole.STANDBY)) {
      emptyStandby(mirror).ifPresent(problems::add);
      unavailable(mirror).ifPresent(problems::add);
      misnamed(mirror).ifPresent(problems::add);
      withoutRules(mirror).ifPresent(problems::add);
      return new Readiness(mirror.receivedOutline(), problems);
    }
    SourceVolumes source = new SourceVolumes(site, records);
    SourceVolumes.Choice choice = source.choice(mirror);
    if (choice.volumes().isEmpty() && choice.leftOut().isEmpty()) {
      problems.add(empty(mirror, name));
    }
    choice.leftOut().stream()
        .findFirst()
        .map(volume -> leftOut(mirror, volume))
        .ifPresent(problems::add);
    return new Readiness(source.outline(mirror, choice.volumes()), problems);
  }

  private Optional<MirrorView.Problem> depleted(Mirror mirror) {
    List<Volume> held =
        site.findAll(
            mirror.inactive().stream().filter(MirroredVolume::staysUntilReleased).toList());
    if (held.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Cause.DEPLETED.problem(
            "volumes have left the mirror, and %1$s may have their only copy: %2$s. If that was intended, at %1$s, run 'sandrift mirror release %3$s', which opens them as ordinary volumes%4$s"
                .formatted(
                    name,
                    names(held),
                    mirror.name(),
                    DepartureRules.lastPointOfHeld(mirror, new KeptSnapshots(site).contents(mirror))
                        .map(point -> failover(mirror, point))
                        .orElse(""))));
  }

  private Optional<MirrorView.Problem> rewound(Mirror mirror) {
    return mirror.kept().stream()
        .filter(KeptPoint::isHeld)
        .findFirst()
        .map(
            point ->
                Cause.REWOUND.problem(
                    "the sites have lost their common history, as when one is restored from an old image, and the recovery point of %1$s may have newer data than the source. To accept the source's data, at %2$s, run 'sandrift mirror release %3$s', which keeps that point as ordinary snapshots%4$s"
                        .formatted(
                            point.asOf().truncatedTo(ChronoUnit.SECONDS),
                            name,
                            mirror.name(),
                            failover(mirror, point))));
  }

  private String failover(Mirror mirror, KeptPoint point) {
    return mirror.is(MirrorRole.STANDBY)
        ? ". Otherwise, stop the hosts at %s, and at %s, run 'sandrift mirror promote %s --force --point %s'"
            .formatted(mirror.pair(), name, mirror.name(), point.name())
        : "";
  }

  /** The source reports this too, unless it can't be reached. */
  private static Optional<MirrorView.Problem> emptyStandby(Mirror mirror) {
    MirrorReport peer = mirror.peer();
    return mirror.newestPoint().isPresent()
            && mirror.volumes().isEmpty()
            && peer != null
            && !peer.readiness().differsFrom(mirror.receivedOutline())
            && peer.readiness().problems().stream()
                .map(Cause::of)
                .noneMatch(Cause.INCOMPLETE::equals)
        ? Optional.of(empty(mirror, mirror.pair()))
        : Optional.empty();
  }

  private static MirrorView.Problem empty(Mirror mirror, String source) {
    String label = mirror.settings().label();
    String remedy =
        label.isEmpty()
            ? "; at %s, run 'sandrift mirror set %s --add NAME'".formatted(source, mirror.name())
            : ", since no volume has the label %s; check its spelling, and at %s, run 'sandrift volume label NAME LABEL'"
                .formatted(label, source);
    return Cause.EMPTY.problem(
        "the mirror is empty%s. To end it instead, at %s, run 'sandrift mirror delete %s'"
            .formatted(remedy, source, mirror.name()));
  }

  private MirrorView.Problem leftOut(Mirror mirror, Volume volume) {
    String reason =
        records
            .having(volume)
            .map(
                other ->
                    "belongs to mirror '%s', and a volume can have only one; %s"
                        .formatted(other.name(), separation(mirror, other, volume)))
            .orElse(
                mirror.foreign().contains(volume.id())
                    ? "had it before %1$s was promoted, and isn't mirrored; at %1$s, add it with 'sandrift mirror set %2$s --add %3$s', or run 'sandrift volume label %3$s %4$s-'"
                        .formatted(name, mirror.name(), volume.name(), labelKey(mirror))
                    : "joins only when it is complete; at %s, see 'sandrift volume show %s'"
                        .formatted(name, volume.name()));
    return Cause.INCOMPLETE.problem(
        "volume '%s' has the mirror's label, but %s".formatted(volume.name(), reason));
  }

  /** The advice must leave the volume in one of the two mirrors, and be the same for both. */
  private String separation(Mirror mirror, Mirror other, Volume volume) {
    String key = labelKey(mirror);
    Labels rest = volume.labels().with(Json.MAPPER.createObjectNode().putNull(key));
    LabelSelector selector = LabelSelector.parse(other.settings().label());
    if (!selector.matches(volume.labels())) {
      return "it joins when that mirror has let it go";
    }
    return selector.matches(rest)
        ? "to leave it there, at %s, run 'sandrift volume label %s %s-'"
            .formatted(name, volume.name(), key)
        : "both select it by that label, so end one, whose volumes then join the other: at %s, run 'sandrift mirror delete %s'"
            .formatted(name, Collections.max(List.of(mirror.name(), other.name())));
  }

  private static String labelKey(Mirror mirror) {
    return LabelSelector.parse(mirror.settings().label()).conditions().stream()
        .filter(condition -> !condition.isNegated())
        .findFirst()
        .orElseThrow()
        .key();
  }

  private Optional<MirrorView.Problem> unavailable(Mirror mirror) {
    Set<ServerId> running =
        site.membership().members().stream().map(Member::id).collect(Collectors.toSet());
    List<Volume> volumes =
        site.findAll(mirror.volumes()).stream()
            .filter(
                volume ->
                    site.cache().map(volume.lineage()).stream()
                        .flatMap(map -> map.distinctEntries().stream())
                        .anyMatch(entry -> entry.inSync().stream().noneMatch(running::contains)))
            .toList();
    return volumes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Cause.UNAVAILABLE.problem(
                "the standby's servers can't serve %s; at %s, see 'sandrift cluster status'"
                    .formatted(names(volumes), name)));
  }

  private Optional<MirrorView.Problem> misnamed(Mirror mirror) {
    StandbyNames names = new StandbyNames(site, records);
    List<VolumeName> missing = names.missing(mirror);
    return missing.stream()
        .flatMap(wanted -> names.obstacle(mirror, wanted).stream())
        .findFirst()
        .map(this::nameTaken)
        .or(
            () ->
                missing.stream()
                    .findFirst()
                    .map(
                        wanted ->
                            Cause.COPYING.problem(
                                "a standby volume is about to get its name '%s'"
                                    .formatted(wanted))));
  }

  private MirrorView.Problem nameTaken(Volume holder) {
    String remedy =
        records
            .closing(holder)
            .map(
                other ->
                    "that one is a standby of mirror '%s'. If that lasts, rename one of the two at its active site"
                        .formatted(other.name()))
            .or(() -> site.hosts().detachAdvice(holder, name))
            .orElse("at %s, run 'sandrift volume rename %s NAME'".formatted(name, holder.name()));
    return Cause.NAME_TAKEN.problem(
        "a standby volume can't get its name '%s', since another volume has it; %s"
            .formatted(holder.name(), remedy));
  }

  private Optional<MirrorView.Problem> withoutRules(Mirror mirror) {
    List<Volume> closed =
        site.findAll(mirror.volumes().stream().filter(site.hosts()::lacksRules).toList());
    return closed.stream()
        .findFirst()
        .map(
            first ->
                Cause.NO_ACCESS.problem(
                    "after a promotion, no host could log in to %s; at %s, run 'sandrift access allow %s --initiator IQN'%s"
                        .formatted(
                            names(closed),
                            name,
                            first.name(),
                            closed.size() > 1 ? ", and the same for the others" : "")));
  }

  private static String names(List<Volume> volumes) {
    return Words.listed(volumes.stream().map(Volume::name).toList());
  }
}
