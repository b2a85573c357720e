package io.sandrift.acceptance.mirroring.careless;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs an advised command as a person would: it fills in the placeholders, and confirms. */
final class Remedies {
  private final TwoSites sites;
  private final Console console;
  private int names;

  Remedies(TwoSites sites, Console console) {
    this.sites = sites;
    this.console = console;
  }

  /** The advised commands that change something, and that suit two sites which both run. */
  List<Command> advisedBy(MirrorStatus status) {
    Site standby = status.isStandby() ? status.site() : sites.other(status.site());
    List<Command> all = new ArrayList<>();
    for (Command command : commandsIn(status.advice(), status.site(), standby)) {
      if (command.is("volume show")) {
        all.addAll(commandsIn(Console.print(command).output(), command.site(), standby));
      } else {
        all.add(command);
      }
    }
    all.removeIf(command -> command.verb().matches(".*(status|list|show|capacity)"));
    boolean presumesDisaster = status.cause().equals("unreachable");
    // Deleting the mirror as a last resort would hide every dead end.
    return all.stream()
        .filter(command -> !(presumesDisaster && command.is("mirror promote")))
        .filter(command -> !command.is("mirror delete") || command.equals(all.get(0)))
        .toList();
  }

  private List<Command> commandsIn(String text, Site shownAt, Site standby) {
    return new Advice(text, shownAt.name(), standby.name())
        .steps().stream().map(step -> new Command(sites.named(step.site()), step.line())).toList();
  }

  void run(Command advised, MirrorStatus status) throws Exception {
    Site site = advised.site();
    if (advised.is("mirror token", "mirror pair")) {
      Site inviting = advised.is("mirror token") ? site : sites.other(site);
      if (!console.pair(inviting, true)) {
        console.pair(inviting, false);
      }
      return;
    }
    List<String> words = new ArrayList<>();
    for (String word : advised.words()) {
      words.add(word.equals("LABEL") ? status.label() : filledIn(word, advised));
    }
    String help = Sandrift.call(words.get(0), words.get(1), "--help").output();
    Stream.of("--yes", "--no-wait")
        .filter(option -> help.contains(" " + option + " ") && !advised.has(option))
        .forEach(words::add);
    Tool.Result result = console.run(new Command(site, words));
    if (result.exitCode() != 0) {
      removeObstacle(result.output(), site, status);
    }
  }

  /** A refusal may name what must be done to a volume first. */
  private void removeObstacle(String refusal, Site site, MirrorStatus status) throws Exception {
    Site standby = status.isStandby() ? status.site() : sites.other(status.site());
    for (Command command : commandsIn(refusal, site, standby)) {
      if (command.is("volume import", "volume unprotect", "attachment delete")) {
        console.run(command);
      }
    }
  }

  private String filledIn(String word, Command advised) throws Exception {
    return switch (word) {
      case "SIZE" -> "1GiB";
      case "RATE" -> "none";
      case "IQN" -> Hosts.APPLICATION;
      case "NAME" -> advised.is("volume rename") ? "advised-" + ++names : newVolume(advised.site());
      default -> word;
    };
  }

  private String newVolume(Site site) throws Exception {
    String name = "advised-" + ++names;
    console.run(site, "volume create " + name + " " + VolumeSteps.SMALL + " --open");
    console.run(site, Command.WRITE + " " + name);
    return name;
  }
}
