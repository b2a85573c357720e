package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.SiteRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the other site's roles, and applies them to this site's records. That is also how a standby
 * learns of a new mirror. Safe for all threads; blocks.
 */
record PeerWatch(Site site, MirrorRecords records, Pairs pairs) {

  private static final Logger log = LoggerFactory.getLogger(PeerWatch.class);

  /** A command that works without the other site waits no longer for it. */
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

  /** Polls all mirrors of a pair, and notes in its record whether that has worked. */
  void poll(Pair pair) {
    List<Mirror> before = records.cachedOfPair(pair.name());
    Messages.State state;
    try {
      state =
          pairs
              .link(pair.name())
              .call(LinkCall.STATE, new Messages.StateRequest(null, pairs.addressesFor(pair)));
    } catch (MirrorException e) {
      note(pair, String.valueOf(e.getMessage()));
      return;
    }
    if (state.addresses() != null) {
      pairs.noteAnswer(pair, state.addresses());
    }
    for (Mirror mirror : before) {
      MirrorReport report = state.of(mirror.id()).orElse(null);
      try {
        if (!mirror.observing(report, site.now()).equals(mirror)) {
          apply(mirror, report);
        }
        boolean hasNamesake =
            state.mirrors().stream()
                .anyMatch(
                    its ->
                        its.name().equals(mirror.name())
                            && !its.id().equals(mirror.id())
                            && its.site().offersPoints());
        if (hasNamesake != mirror.hasNamesake()) {
          records.edit(mirror, draft -> draft.hasNamesake = hasNamesake);
        }
      } catch (MirrorException e) {
        log.debug("Mirror '{}' is polled again later: {}", mirror.name(), e.getMessage());
      }
    }
    note(pair, "");
    Set<String> known = before.stream().map(Mirror::id).collect(Collectors.toSet());
    String refusal = "";
    for (MirrorReport report : state.mirrors()) {
      if (!known.contains(report.id()) && report.site().offersPoints()) {
        refusal = follow(pair, report).orElse(refusal);
      }
    }
    pairs.noteRefusal(pair, refusal);
  }

  /** Returns why the mirror can't be added. */
  private Optional<String> follow(Pair pair, MirrorReport report) {
    try {
      records.create(
          Mirror.create(
                  report.id(),
                  report.name(),
                  pair.name(),
                  report.settings(),
                  SiteRole.following(report.site()),
                  site.now())
              .observing(report, site.now()));
      log.info("Mirror '{}' of site '{}' has its standby here", report.name(), pair.name());
      return Optional.empty();
    } catch (MirrorException e) {
      return Optional.of(
          "its mirror '%s' has no standby here: %s".formatted(report.name(), e.getMessage()));
    }
  }

  private void note(Pair pair, String failure) {
    if (pair.failure().isEmpty() != failure.isEmpty()) {
      log.info(
          "The link to site '{}' {}",
          pair.name(),
          failure.isEmpty() ? "works again" : "has failed: " + failure);
    }
    pairs.noteFailure(pair, failure);
  }

  /**
   * Polls one mirror, and returns its new record.
   *
   * @throws MirrorException if the other site can't be reached
   */
  Mirror refresh(Mirror mirror) {
    return refresh(mirror, LinkCall.STATE);
  }

  /** The same, for a command that works without the other site. Empty if it doesn't answer soon. */
  Optional<Mirror> tryRefresh(Mirror mirror) {
    try {
      return Optional.of(refresh(mirror, LinkCall.STATE.within(COMMAND_TIMEOUT)));
    } catch (MirrorException unreachable) {
      return Optional.empty();
    }
  }

  private Mirror refresh(Mirror mirror, LinkCall<Messages.StateRequest, Messages.State> call) {
    Pair pair = pairs.named(mirror.pair());
    Messages.State state;
    try {
      state = pairs.link(pair.name()).call(call, new Messages.StateRequest(mirror.id()));
    } catch (MirrorException e) {
      note(pair, String.valueOf(e.getMessage()));
      throw e;
    }
    note(pair, "");
    return apply(mirror, state.of(mirror.id()).orElse(null));
  }

  /**
   * A report from before this site's last change of role is ignored: it could show a false split
   * brain.
   */
  Mirror apply(Mirror before, @Nullable MirrorReport report) {
    Mirror after =
        records.change(
            before,
            now ->
                now.generation() == before.generation() ? now.observing(report, site.now()) : now);
    RoleChanges.logChange(before, after);
    return after;
  }
}
