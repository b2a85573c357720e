package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.acceptance.mirroring.RunJournal;
import io.sandrift.load.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs the administrator's commands, notes them in the journal, and tells the rules about them. */
final class Console {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(3);

  /** Learns what the administrator has asked for. */
  interface Observer {
    /** Is called before a command, and returns what to do if that succeeds. */
    Effect before(Command command) throws Exception;
  }

  interface Effect {
    Effect NONE = () -> {};

    void apply() throws Exception;
  }

  private final TwoSites sites;
  private final RunJournal journal;
  private final List<Observer> observers;

  Console(TwoSites sites, RunJournal journal, List<Observer> observers) {
    this.sites = sites;
    this.journal = journal;
    this.observers = observers;
  }

  /** Returns whether the site has accepted the command. */
  boolean run(Site site, String line) throws Exception {
    return run(new Command(site, line)).exitCode() == 0;
  }

  Tool.Result run(Command command) throws Exception {
    List<Effect> effects = new ArrayList<>();
    for (Observer observer : observers) {
      effects.add(observer.before(command));
    }
    Tool.Result result = execute(command);
    String output = result.output().strip().replaceAll("\\s+", " ");
    boolean isOfInterest = result.exitCode() != 0 || command.verb().matches("(mirror|host) .*");
    journal.note(
        "%s -> %d %s"
            .formatted(command, result.exitCode(), isOfInterest ? output : "")
            .replaceAll("sdp1_[\\w-]+", "TOKEN"));
    journal.countStep(result.exitCode() == 0 ? command.verb() : "refused");
    if (result.exitCode() == 0) {
      for (Effect effect : effects) {
        effect.apply();
      }
    }
    return result;
  }

  private Tool.Result execute(Command command) throws Exception {
    if (command.is(Command.WRITE)) {
      Optional<ListedVolume> volume = command.volume();
      boolean isWritten = volume.isPresent() && sites.hosts.write(volume.get());
      return new Tool.Result(isWritten ? 0 : 1, "stamp " + sites.hosts.lastStamp());
    }
    if (command.is(Command.BEGIN_IMPORT)) {
      String path = "volumes/" + command.subject() + "/import";
      Map<String, String> mark = Map.of("source", "disk.img", "initiator", Hosts.APPLICATION);
      return new Tool.Result(command.site().call("PUT", path, mark).isPresent() ? 0 : 1, "");
    }
    return print(command);
  }

  /** Runs a command without telling the journal or the rules. */
  static Tool.Result print(Command command) {
    return Sandrift.call(
        Stream.concat(command.words().stream(), Stream.of("--admin", command.site().admin()))
            .toArray(String[]::new));
  }

  /** Pairs the sites as the manual says, with a token from this site. */
  boolean pair(Site inviting, boolean replaces) throws Exception {
    Site joining = sites.other(inviting);
    Tool.Result token =
        run(
            new Command(
                inviting,
                "mirror token -o json --address %s %s"
                    .formatted(sites.address(inviting), replaces ? "--replace " + joining : "")));
    return token.exitCode() == 0
        && run(
            joining,
            "mirror pair %s %s --as %s --address %s %s"
                .formatted(
                    inviting,
                    Json.MAPPER.readTree(token.output()).path("token").asText(),
                    joining,
                    sites.address(joining),
                    replaces ? "--replace" : ""));
  }

  /** Asks every standby to copy now, and gives it a moment for that. */
  void syncAll() throws Exception {
    if (sites.cutSince().isPresent()) {
      return;
    }
    Instant asked = sites.now();
    for (MirrorStatus mirror : sites.mirrors()) {
      if (mirror.isStandby()) {
        mirror.site().call("POST", "mirrors/" + mirror.name() + "/sync", null);
      }
    }
    Predicate<MirrorStatus> isPending =
        mirror ->
            mirror.isStandby()
                && mirror.json().path("peerRole").asText().equals("active")
                && mirror.syncedAt().filter(asked::isBefore).isEmpty();
    boolean isSynced =
        Deadline.isMet(SYNC_TIMEOUT, () -> sites.mirrors().stream().noneMatch(isPending));
    journal.note(isSynced ? "synced" : "not all standbys have synced");
  }
}
