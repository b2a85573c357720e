package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Describes what {@code promote --force} would cost, so that the user can decide. */
final class ForcedPromotion {

  private ForcedPromotion() {}

  /** The sentences to show before asking; none if the server will refuse anyway. */
  static List<String> risks(MirrorView mirror) {
    if (mirror.role() == MirrorRole.ACTIVE) {
      return List.of(
          "Mirror '%s' is active at both sites. This keeps the data here; %s must then be demoted."
              .formatted(mirror.name(), mirror.pair()));
    }
    if (mirror.role() == MirrorRole.STANDBY && mirror.points().isEmpty()) {
      return List.of();
    }
    String opening = mirror.role() == MirrorRole.STANDBY ? ofStandby(mirror) : ofDemoted(mirror);
    if (mirror.peerRole() == MirrorRole.ACTIVE) {
      return List.of(
          opening,
          "Warning: %s still answers, and is active. Both sites would accept writes. To lose nothing, run 'sandrift mirror demote %s' there, and promote without --force."
              .formatted(mirror.pair(), mirror.name()));
    }
    if (mirror.peerRole() == MirrorRole.DEMOTED) {
      return List.of(
          opening,
          "Warning: %s answers, and is demoted. To lose nothing, promote without --force."
              .formatted(mirror.pair()));
    }
    return List.of(opening);
  }

  private static String ofStandby(MirrorView mirror) {
    // An idle volume gets no new points, so its point may be much older than its lag.
    Instant taken = mirror.points().get(mirror.points().size() - 1).taken();
    Instant complete = Objects.requireNonNullElse(mirror.syncedAt(), taken);
    String age =
        mirror.lagSeconds() == null ? MirrorWords.age(taken) : MirrorWords.lag(mirror) + " ago";
    return "Mirror '%s' opens as it was %s, at %s. Later writes at %s will be missing."
        .formatted(mirror.name(), age, MirrorWords.time(complete), mirror.pair());
  }

  private static String ofDemoted(MirrorView mirror) {
    return "Mirror '%s' opens with this site's data. If %s has taken over, its writes will be missing."
        .formatted(mirror.name(), mirror.pair());
  }
}
