package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.CuttableProxy;
import io.sandrift.acceptance.StoppedClock;
import io.sandrift.acceptance.mirroring.RunJournal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sites east and west, the link between them, and the clock that they share. */
final class TwoSites implements AutoCloseable {
  final Site east;
  final Site west;
  final Hosts hosts;

  private final RunJournal journal;
  private final StoppedClock clock;
  private final Map<Site, CuttableProxy> links = new HashMap<>();
  private Duration clockAhead = Duration.ZERO;
  private @Nullable Instant cutSince;

  TwoSites(Path directory, RunJournal journal) throws Exception {
    this.journal = journal;
    clock = new StoppedClock(directory);
    hosts = new Hosts(directory);
    east = new Site("east", directory, clock);
    west = new Site("west", directory, clock);
    for (Site site : both()) {
      links.put(site, new CuttableProxy(Integer.parseInt(site.admin().replaceFirst(".*:", ""))));
    }
  }

  List<Site> both() {
    return List.of(east, west);
  }

  Site other(Site site) {
    return site == east ? west : east;
  }

  Site named(String name) {
    return name.equals(east.name()) ? east : west;
  }

  /** The URL at which the other site reaches this one. */
  String address(Site site) {
    return "http://127.0.0.1:" + links.get(site).port();
  }

  /** The mirrors of both sites, as they last saw them. */
  List<MirrorStatus> mirrors() throws Exception {
    return Stream.concat(east.mirrors().stream(), west.mirrors().stream()).toList();
  }

  Instant now() {
    return Instant.now().plus(clockAhead);
  }

  /** Starts the sites just after midnight, so that only {@link #letPass} begins a new hour. */
  void start() throws Exception {
    startAfter(
        Duration.between(now(), now().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1)))
            .plusMinutes(1));
  }

  /** Restarts both sites, since a running server distrusts a clock that jumps. */
  void letPass(Duration time) throws Exception {
    for (Site site : both()) {
      site.stop();
    }
    startAfter(time);
  }

  private void startAfter(Duration time) throws Exception {
    clockAhead = clockAhead.plus(time);
    clock.hide(clockAhead.negated());
    for (Site site : both()) {
      site.launch();
    }
    for (Site site : both()) {
      site.awaitReady();
      awaitVolumes(site);
    }
    journal.note("the sites' time is " + now());
  }

  void awaitVolumes(Site site) throws Exception {
    journal.await(
        "the volumes of " + site + " are online",
        () ->
            site.call("GET", "volumes", null)
                .filter(all -> !all.findValuesAsText("online").contains("false"))
                .isPresent());
  }

  void cutLink() {
    cutSince = cutSince().orElse(now());
    links.values().forEach(CuttableProxy::cut);
  }

  void repairLink() {
    cutSince = null;
    links.values().forEach(CuttableProxy::repair);
  }

  Optional<Instant> cutSince() {
    return Optional.ofNullable(cutSince);
  }

  void saveLogs(Path directory) throws Exception {
    for (Site site : both()) {
      site.saveLog(directory);
    }
  }

  @Override
  public void close() throws Exception {
    try (east;
        west) {
      for (CuttableProxy link : links.values()) {
        link.close();
      }
    }
  }
}
