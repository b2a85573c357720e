package io.sandrift.acceptance.mirroring.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.mirroring.RunJournal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rule 2: whenever a site says {@code ok}, a forced promotion opens every chosen volume under its
 * name, with recent data, with its multipath and protection, for the right hosts.
 *
 * <p>Only a real promotion decides. A promotion after every step would leave nothing else to try,
 * so it is made when the run asks for one, and when the standby's lists differ from the source's.
 */
final class FailoverRule {
  private static final Duration MAX_UNNOTICED_CUT = Duration.ofMinutes(1);
  private static final Duration MIN_LAG_LIMIT = Duration.ofMinutes(5);
  private static final int LAG_LIMIT_INTERVALS = 3;
  private static final Duration OPENING_TIMEOUT = Duration.ofSeconds(2);

  private final TwoSites sites;
  private final Console console;
  private final Intentions intentions;
  private final RunJournal journal;
  private final Violations violations;

  /** Each gets one promotion, or a lasting fault would undo every recovery. */
  private final Set<String> testedSuspects = new HashSet<>();

  FailoverRule(
      TwoSites sites,
      Console console,
      Intentions intentions,
      RunJournal journal,
      Violations violations) {
    this.sites = sites;
    this.console = console;
    this.intentions = intentions;
    this.journal = journal;
    this.violations = violations;
  }

  /**
   * @param mustPromote selects the mirrors that fail over even if nothing looks wrong
   */
  void check(Predicate<String> mustPromote) throws Exception {
    for (String name : sites.mirrors().stream().map(MirrorStatus::name).distinct().toList()) {
      if (sites.cutSince().isPresent()) {
        checkCut(name, sites.cutSince().get());
      } else if (arePaired()) {
        check(name, mustPromote.test(name));
      }
    }
  }

  /** Without a pair, as during a cut, a site can't know what the other has done. */
  private boolean arePaired() throws Exception {
    for (Site site : sites.both()) {
      if (site.list("mirrors", "pairs").isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private void checkCut(String name, Instant since) throws Exception {
    String kind = "rule 2, ok without a link";
    if (sites.now().isAfter(since.plus(MAX_UNNOTICED_CUT))
        && !violations.has(kind)
        && !Deadline.isMet(
            MAX_UNNOTICED_CUT, () -> statuses(name).stream().noneMatch(MirrorStatus::isOk))) {
      violations.add(kind, "the link is cut since " + since + ", and " + statuses(name));
    }
  }

  private List<MirrorStatus> statuses(String name) throws Exception {
    return Stream.concat(sites.east.status(name).stream(), sites.west.status(name).stream())
        .toList();
  }

  private void check(String name, boolean mustPromote) throws Exception {
    List<MirrorStatus> statuses = statuses(name);
    Optional<MirrorStatus> claim = statuses.stream().filter(MirrorStatus::isOk).findFirst();
    if (claim.isEmpty()) {
      return;
    }
    journal.countStep("checks of an ok");
    Optional<MirrorStatus> active = statuses.stream().filter(MirrorStatus::isActive).findAny();
    Optional<MirrorStatus> standby = statuses.stream().filter(MirrorStatus::isStandby).findAny();
    if (active.isEmpty() || standby.isEmpty()) {
      // The roles may have changed between the two requests.
      if (statuses(name).toString().equals(statuses.toString())) {
        violations.add("rule 2, ok without an active site and a standby", statuses.toString());
      }
      return;
    }
    List<ListedVolume> chosen = intentions.chosen(active.get());
    List<String> suspects = suspects(claim.get(), standby.get(), chosen);
    if (testedSuspects.addAll(suspects) || mustPromote) {
      journal.note("a failover tests " + suspects + " after " + statuses);
      failOver(claim.get(), standby.get().site(), chosen);
    }
  }

  private List<String> suspects(MirrorStatus claim, MirrorStatus standby, List<ListedVolume> chosen)
      throws Exception {
    List<String> suspects = new ArrayList<>();
    for (ListedVolume source : chosen) {
      Optional<ListedVolume> copy = standby.site().volume(source.name());
      if (copy.isEmpty() || !standby.volumes().contains(source.name())) {
        suspects.add("the name of " + source);
      } else if (!hasSameProperties(source, copy.get())) {
        suspects.add("the properties of " + source);
      } else if (accessLooksWrong(source, copy.get())) {
        suspects.add("the access list " + copy.get().accessList() + " of " + source);
      }
    }
    if (chosen.isEmpty()) {
      suspects.add("the emptiness of " + claim.name());
    }
    if (claim.syncedAt().filter(oldestAllowed(claim)::isBefore).isEmpty()) {
      suspects.add("the lag since " + claim.syncedAt());
    }
    return suspects;
  }

  private boolean accessLooksWrong(ListedVolume source, ListedVolume copy) throws Exception {
    JsonNode list = copy.accessList();
    if (list.path("open").asBoolean()) {
      return !intentions.wasOpened(copy)
          && list.path("chapUsers").isEmpty()
          && !list.toString().contains(Hosts.OUTSIDER)
          && refusesOutsider(source);
    }
    return !list.toString().contains(Hosts.APPLICATION) && sites.hosts.admitsApplication(source);
  }

  private boolean refusesOutsider(ListedVolume source) {
    return source.isOpen() && !sites.hosts.admitsOutsider(source);
  }

  /** The standby's own administrator may add protection, but none may be lost. */
  private boolean hasSameProperties(ListedVolume source, ListedVolume copy) {
    return source.isMultipath() == copy.isMultipath()
        && (source.isProtected() == copy.isProtected()
            || (copy.isProtected() && intentions.wasProtected(copy)));
  }

  private Instant oldestAllowed(MirrorStatus claim) {
    Duration intervals = claim.interval().multipliedBy(LAG_LIMIT_INTERVALS);
    return sites.now().minus(Collections.max(List.of(intervals, MIN_LAG_LIMIT)));
  }

  private void failOver(MirrorStatus claim, Site standby, List<ListedVolume> chosen)
      throws Exception {
    if (chosen.isEmpty()) {
      report("ok without a volume", claim, "");
    }
    if (!console.run(standby, "mirror promote " + claim.name() + " --force --yes")) {
      report("the promotion is refused", claim, "");
      return;
    }
    journal.countSwitch("checked failover");
    for (ListedVolume source : chosen) {
      Optional<ListedVolume> copy = standby.volume(source.name());
      Optional<Integer> stamp = copy.isPresent() ? sites.hosts.read(copy.get()) : Optional.empty();
      if (stamp.isEmpty()) {
        report("a chosen volume doesn't open under its name", claim, source);
      } else {
        checkData(claim, source, stamp.get());
        checkUse(claim, source, copy.get());
      }
    }
  }

  private void checkData(MirrorStatus claim, ListedVolume source, int stamp) throws Exception {
    Instant since =
        Collections.max(List.of(claim.syncedAt().orElse(Instant.MIN), oldestAllowed(claim)));
    if (!intentions.hadSince(source, stamp, since)) {
      report("a volume opens with old or other data", claim, source + " had no stamp " + stamp);
    }
  }

  private void checkUse(MirrorStatus claim, ListedVolume source, ListedVolume copy)
      throws Exception {
    Hosts hosts = sites.hosts;
    if (!hasSameProperties(source, copy)) {
      report("multipath or protection differ", claim, source);
    }
    if (hosts.admitsApplication(source)
        && !Deadline.isMet(OPENING_TIMEOUT, () -> hosts.admitsApplication(copy))) {
      report("no host may log in", claim, copy + " has " + copy.accessList());
    }
    if (!intentions.wasOpened(copy) && refusesOutsider(source) && hosts.admitsOutsider(copy)) {
      report("more open than the source", claim, source + " has " + source.accessList());
    }
  }

  private void report(String kind, MirrorStatus claim, Object details) {
    violations.add("rule 2, " + kind, details + " after " + claim);
  }
}
