package io.sandrift.server.mirroring.state;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds what is wrong with the roles of two sites, and says which command helps at which site.
 *
 * @param mirror the mirror's name
 */
record RoleAdvice(String mirror, Side here, Side there) {

  /**
   * One site.
   *
   * @param newestPoint a standby's; else empty
   */
  record Side(String name, SiteRole site, String newestPoint) {

    boolean is(MirrorRole role) {
      return site.is(role);
    }

    Instant dataAsOf() {
      return newestPoint.isEmpty() ? Instant.MIN : Names.timeOfPoint(newestPoint);
    }
  }

  /** Both sites must name the same one, even in a tie. */
  private static final Comparator<Side> BY_DATA =
      Comparator.comparing(Side::dataAsOf).thenComparing(side -> side.site.ownsOddEpochs());

  MirrorView.Problem split() {
    return Cause.SPLIT.problem(
        "both sites are active, and nothing is copied; to keep the data of %s, which took over last, stop the hosts at %s, and at %2$s, run 'sandrift mirror demote %s'. Its latest writes then stay as snapshots"
            .formatted(newer().name, older().name, mirror));
  }

  /** A state in which each site waits for the other. */
  Optional<MirrorView.Problem> deadlock() {
    if (here.is(MirrorRole.STANDBY) && there.is(MirrorRole.STANDBY)) {
      boolean isHandingOver =
          here.site.hasHandedOver() && here.site.finalPoint().equals(there.newestPoint);
      return isHandingOver
          ? Optional.empty()
          : Optional.of(
              force("both sites are standbys", Stream.of(here, there).max(BY_DATA).orElseThrow()));
    }
    if (here.site.epoch() == there.site.epoch()) {
      return Optional.empty();
    }
    if (older().is(MirrorRole.ACTIVE)) {
      return Optional.of(outdated());
    }
    return older().is(MirrorRole.DEMOTED) && newer().is(MirrorRole.STANDBY)
        ? Optional.of(
            force(
                older().name + " is demoted, and has missed a change of roles",
                newer().newestPoint.isEmpty() ? older() : newer()))
        : Optional.empty();
  }

  private MirrorView.Problem force(String reason, Side better) {
    return Cause.OUTDATED.problem(
        "%s; %s has the newer data, so at %2$s, run 'sandrift mirror promote %s --force'"
            .formatted(reason, better.name, mirror));
  }

  private MirrorView.Problem outdated() {
    return Cause.OUTDATED.problem(
        "%1$s is active, but has missed a change of roles, and nothing is copied; to keep its data, at %1$s, run 'sandrift mirror promote %3$s --force'. To keep those of %2$s, at %1$s, run 'sandrift mirror demote %3$s', and at %2$s, run 'sandrift mirror promote %3$s%4$s'"
            .formatted(
                older().name,
                newer().name,
                mirror,
                newer().is(MirrorRole.STANDBY) ? " --force" : ""));
  }

  /** No site is active. */
  MirrorView.Problem switching() {
    Side demoted = here.is(MirrorRole.DEMOTED) ? here : there;
    Side other = here.is(MirrorRole.DEMOTED) ? there : here;
    return Cause.SWITCHING.problem(
        demoted.is(MirrorRole.DEMOTED)
            ? "no site is active; to switch over, at %1$s, run 'sandrift mirror promote %3$s'. To take the demotion back, run the same at %2$s"
                .formatted(other.name, demoted.name, mirror)
            : "the sites are changing their roles");
  }

  private Side newer() {
    return here.site.epoch() < there.site.epoch() ? there : here;
  }

  private Side older() {
    return here.site.epoch() < there.site.epoch() ? here : there;
  }
}
