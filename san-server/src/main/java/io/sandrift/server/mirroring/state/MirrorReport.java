package io.sandrift.server.mirroring.state;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one site tells the other about a mirror.
 *
 * @param newestPoint a standby's newest complete point; else empty
 * @param hasCopy whether a standby knows its lag: its newest point is of the other site's data, and
 *     isn't damaged
 * @param syncRequests how often an administrator has asked for a round at that site
 * @param readiness {@link Readiness#UNKNOWN} in a report that release 0.7 has stored
 */
public record MirrorReport(
    String id,
    String name,
    MirrorSettings settings,
    SiteRole site,
    String newestPoint,
    boolean hasCopy,
    @Nullable Position transfer,
    Health health,
    long syncRequests,
    Readiness readiness) {

  public MirrorReport {
    Names.requireMirrorId(id);
    Names.requireName("mirror name", name);
    Objects.requireNonNull(settings, "settings");
    Objects.requireNonNull(site, "site");
    Objects.requireNonNull(health, "health");
    readiness = Objects.requireNonNullElse(readiness, Readiness.UNKNOWN);
    if (Stream.of(newestPoint, site.finalPoint())
        .anyMatch(point -> !point.isEmpty() && Names.mirrorOfPoint(point).isEmpty())) {
      throw new IllegalArgumentException("a point has an invalid name");
    }
  }

  /** This report, after an offer has shown the site's volumes as they are now. */
  public MirrorReport withOutline(String outline) {
    return !readiness.isKnown()
        ? this
        : new MirrorReport(
            id,
            name,
            settings,
            site,
            newestPoint,
            hasCopy,
            transfer,
            health,
            syncRequests,
            new Readiness(outline, readiness.problems()));
  }
}
