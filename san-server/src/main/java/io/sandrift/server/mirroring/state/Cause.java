package io.sandrift.server.mirroring.state;

import io.sandrift.volume.api.mirrors.MirrorView;
import java.util.Locale;
import java.util.stream.Stream;

/** The reasons why a mirror's state isn't ok, the worst first. Programs read their words. */
public enum Cause {
  /** Both sites are active. */
  SPLIT,
  UNREACHABLE,
  /** The other site has deleted the mirror. */
  ENDED,
  /** Each site waits for the other, because one of them has an old record. */
  OUTDATED,
  /** Copying fails. */
  STOPPED,
  /** No site is active. */
  SWITCHING,
  /** Volumes have left the mirror, and are held; see {@link DepartureRules}. */
  DEPLETED,
  /** The source has gone back in time, and the last point from before that is held. */
  REWOUND,
  EMPTY,
  LAGGING,
  /** The other site hasn't made its standby yet. */
  UNKNOWN,
  /** A chosen volume, or a change that a promotion needs, hasn't reached the standby. */
  COPYING,
  /** A volume has the mirror's label, and can't join. */
  INCOMPLETE,
  /** The standby's own servers can't serve a volume. */
  UNAVAILABLE,
  NAME_TAKEN,
  /** No host may log in to a standby volume. */
  NO_ACCESS;

  /** A cause of a later release counts as one that needs an administrator. */
  public static Cause of(MirrorView.Problem problem) {
    return Stream.of(values())
        .filter(cause -> cause.word().equals(problem.cause()))
        .findAny()
        .orElse(INCOMPLETE);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public MirrorView.Problem problem(String advice) {
    return new MirrorView.Problem(word(), advice);
  }
}
