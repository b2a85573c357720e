package io.sandrift.deploy.simulation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.server.distribution.policy.PolicyCatalog;
import io.sandrift.server.distribution.policy.PolicyKind;
import io.sandrift.server.distribution.policy.PolicySpec;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift simulate}: compares distribution policies, which assign client sessions to
 * servers, on a simulated cluster. It can instead compare the modes of the planner, which moves
 * reads and data off slow disks, or show what moves gain when each server has one link.
 */
@Command(
    name = "simulate",
    description = {
      "Compare distribution policies on a simulated cluster, in virtual time. Needs no server.",
      "",
      "Clients log in; at a fifth of the time all power fails and comes back; then groups of"
          + " servers die and return; then some volumes become hot. The policies are the ones that"
          + " servers run. The same seed gives the same result.",
      "",
      "GOT is the share of their demand that clients got in the last minute. SLOWEST is that share"
          + " for the worst served twentieth, divided by the median.",
      "",
      "With --one-link, BEFORE and AFTER are the hosts' throughput as a share of what the links"
          + " allow. SLOW counts the servers that were taken for slow, although all are healthy."
    },
    exitCodeList = "1:the picture can't be written; the message says why",
    footer = {
      "  sandrift simulate",
      "  sandrift simulate --servers 1000 --clients 100000 --svg policies.svg",
      "  sandrift simulate --servers 1000 --clients 50000 --sick 0.02",
      "  sandrift simulate --servers 1000 --slow-disks 0.02 --minutes 5",
      "  sandrift simulate --one-link --servers 12 --locality local --reads 0",
      "  sandrift simulate --policy adaptive --policy adaptive,enter=1.3,residence=300",
      "  sandrift simulate --gossip-delay 5 --gossip-loss 0.2 -o json"
    })
public final class SimulateCommand implements Runnable {

  private static final int HOSTS_OF_A_SERVER = 4;
  private static final List<String> NOT_ON_ONE_LINK =
      List.of(
          "--hardware",
          "--hot-volumes",
          "--hot-factor",
          "--boot",
          "--groups",
          "--group-failures",
          "--sick",
          "--faults",
          "--slow-disks",
          "--no-master",
          "--svg");

  @Option(
      names = "--policy",
      paramLabel = "NAME[,KEY=VALUE...]",
      description =
          "A policy to compare, with its parameters; may be repeated (default: each one).")
  private List<String> policies = new ArrayList<>();

  @Option(names = "--servers", paramLabel = "N", description = "Servers (default 100).")
  private int servers = Scenario.DEFAULT.servers();

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Clients (default 5000; with --one-link, 4 for each server).")
  private int clients = Scenario.DEFAULT.clients();

  @Option(names = "--minutes", paramLabel = "N", description = "Simulated time (default 15).")
  private double minutes = Scenario.DEFAULT.time().toMinutes();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of all random choices (default 1).")
  private long seed = Scenario.DEFAULT.seed();

  @Option(
      names = "--hardware",
      paramLabel = "N",
      split = ",",
      description = "Relative capacities; each server has one of them (default 1,2,4).")
  private List<Double> hardware = new ArrayList<>(Scenario.DEFAULT.hardware());

  @Option(
      names = "--utilisation",
      paramLabel = "SHARE",
      description = "The clients' demand, as a share of all capacity (default 0.5).")
  private double utilisation = Scenario.DEFAULT.utilisation();

  @Option(
      names = "--noise",
      paramLabel = "SHARE",
      description = "How much each client's demand varies (default 0.2).")
  private double noise = Scenario.DEFAULT.noise();

  @Option(
      names = "--hot-volumes",
      paramLabel = "N",
      description = "Volumes that become hot (default 3 of each 250).")
  private @Nullable Integer hotVolumes;

  @Option(
      names = "--hot-factor",
      paramLabel = "N",
      description = "How many times as much their clients want then (default 3).")
  private double hotFactor = Scenario.DEFAULT.hotFactor();

  @Option(names = "--no-power-failure", description = "The power doesn't fail.")
  private boolean noPowerFailure;

  @Option(
      names = "--boot",
      paramLabel = "SECONDS",
      description = "Within what time servers are back when the power is (default 5).")
  private double bootSeconds = Scenario.DEFAULT.boot().toSeconds();

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "Groups of servers that die together, such as racks (default 20).")
  private int groups = Scenario.DEFAULT.groups();

  @Option(
      names = "--group-failures",
      paramLabel = "N",
      description = "How many of the groups die (default 1).")
  private int groupFailures = Scenario.DEFAULT.groupFailures();

  @Option(
      names = "--gossip-delay",
      paramLabel = "SECONDS",
      description = "How old the samples are that decisions are taken on (default 1).")
  private double gossipDelay = Scenario.DEFAULT.gossipDelay().toSeconds();

  @Option(
      names = "--gossip-loss",
      paramLabel = "SHARE",
      description = "The share of the load samples that are lost (default 0).")
  private double gossipLoss = Scenario.DEFAULT.gossipLoss();

  @Option(
      names = "--sick",
      paramLabel = "SHARE",
      description = "The share of the servers that degrade at 0.6 of the time (default 0).")
  private double sick;

  @Option(
      names = "--faults",
      paramLabel = "KIND",
      split = ",",
      description =
          "What degrades: link, peers, disk, processor or errors (default: link, processor and errors in turn).")
  private List<String> faults = new ArrayList<>();

  @Option(
      names = "--slow-disks",
      paramLabel = "SHARE",
      description =
          "Compare the modes of 'sandrift balance' instead, with this share of the disks at a tenth of their speed."
              + " Only --servers, --minutes, --utilisation and --seed count then.")
  private @Nullable Double slowDisks;

  @Option(
      names = "--no-master",
      description = "Each server decides on its own, as while there is no master; nothing moves.")
  private boolean noMaster;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description =
          "Draw imbalance, clients served and moves over time; - prints the picture alone.")
  private @Nullable Path svg;

  @ArgGroup(exclusive = false)
  private @Nullable LinkOptions oneLink;

  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    Scenario scenario;
    Map<String, PolicySpec> compared;
    try {
      scenario = scenario();
      if (oneLink != null) {
        runOnOneLink(scenario, oneLink);
        return;
      }
      if (slowDisks != null) {
        compareModes(scenario, slowDisks);
        return;
      }
      compared = compared();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    List<Outcome> outcomes = new ArrayList<>();
    compared.forEach((name, policy) -> outcomes.add(Simulation.run(scenario, policy).named(name)));
    PrintWriter out = spec.commandLine().getOut();
    if (svg != null && TextFile.isStandard(svg)) {
      // Print only the picture, so that another program can read it.
      out.print(OutcomeChart.draw(scenario, outcomes));
      out.flush();
      return;
    }
    output.format().print(out, json(scenario, outcomes), () -> table(outcomes));
    Path file = svg;
    if (file != null) {
      try {
        Files.writeString(file, OutcomeChart.draw(scenario, outcomes));
      } catch (IOException e) {
        throw new CommandFailure(
            ExitCode.FAILURE, "the picture can't be written: " + FileFailure.describe(e), e);
      }
    }
  }

  private void runOnOneLink(Scenario common, LinkOptions options) {
    for (String other : NOT_ON_ONE_LINK) {
      if (isGiven(other)) {
        throw new IllegalArgumentException(other + " can't be combined with --one-link");
      }
    }
    LinkScenario scenario =
        options.scenario(
            common,
            isGiven("--clients") ? clients : HOSTS_OF_A_SERVER * servers,
            isGiven("--utilisation") ? utilisation : Double.POSITIVE_INFINITY);
    List<LinkOutcome> outcomes = new ArrayList<>();
    // The other policies only place logins, and here the hosts are logged in already.
    (policies.isEmpty() ? Map.of("adaptive", new PolicySpec("adaptive", Map.of())) : compared())
        .forEach(
            (name, policy) ->
                outcomes.add(new LinkSimulation(scenario, name, policy).run(common.time())));
    TextTable table =
        TextTable.headed(
            "POLICY", "BEFORE", "AFTER", "MOVES", "HANDOVERS", "COPIED", "LAST-CHANGE", "SLOW");
    outcomes.forEach(outcome -> table.row(outcome.row()));
    output
        .format()
        .print(
            spec.commandLine().getOut(),
            Json.MAPPER.valueToTree(Map.of("policies", outcomes)),
            () -> table);
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private void compareModes(Scenario scenario, double share) {
    List<SlowDiskOutcome> outcomes =
        Stream.of(BalanceMode.OFF, BalanceMode.ROLES, BalanceMode.FULL)
            .map(
                mode ->
                    SlowDiskOutcome.of(mode, servers, share, utilisation, scenario.time(), seed))
            .toList();
    TextTable table = TextTable.headed("MODE", "GOT", "SLOWEST", "SLOW DISKS", "NAMED", "MOVES");
    outcomes.forEach(outcome -> table.row(outcome.row()));
    output
        .format()
        .print(
            spec.commandLine().getOut(),
            Json.MAPPER.valueToTree(Map.of("modes", outcomes)),
            () -> table);
  }

  private Scenario scenario() {
    int hot = Scenario.DEFAULT.hotVolumes() * Math.max(1, clients / Scenario.DEFAULT.clients());
    return new Scenario(
        seed,
        servers,
        clients,
        seconds(60 * minutes),
        hardware,
        utilisation,
        noise,
        hotVolumes == null ? hot : hotVolumes,
        hotFactor,
        !noPowerFailure,
        seconds(bootSeconds),
        Math.min(groups, servers),
        Math.min(groupFailures, servers),
        seconds(gossipDelay),
        gossipLoss,
        !noMaster,
        new Faults(
            sick,
            faults.isEmpty()
                ? Faults.NONE.kinds()
                : faults.stream().map(SimulateCommand::fault).toList()));
  }

  private static Bottleneck fault(String name) {
    for (Bottleneck kind : Bottleneck.values()) {
      if (kind.name().equalsIgnoreCase(name)) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "'" + name + "' in --faults is no fault, expected link, peers, disk, processor or errors");
  }

  private static Duration seconds(double seconds) {
    return Duration.ofMillis(Math.round(seconds * 1000));
  }

  private Map<String, PolicySpec> compared() {
    Map<String, PolicySpec> compared = new LinkedHashMap<>();
    if (policies.isEmpty()) {
      for (PolicyKind kind : PolicyCatalog.kinds()) {
        compared.put(kind.name(), new PolicySpec(kind.name(), Map.of()));
      }
    }
    for (String policy : policies) {
      String[] parts = policy.split(",", -1);
      Map<String, String> values = new LinkedHashMap<>();
      for (int i = 1; i < parts.length; i++) {
        int equals = parts[i].indexOf('=');
        if (equals < 1) {
          throw new IllegalArgumentException(
              "'" + parts[i] + "' in --policy is no parameter, expected KEY=VALUE");
        }
        values.put(parts[i].substring(0, equals), parts[i].substring(equals + 1));
      }
      compared.put(policy, new PolicySpec(parts[0], values));
    }
    return compared;
  }

  private static TextTable table(List<Outcome> outcomes) {
    TextTable table =
        TextTable.headed(
            "POLICY",
            "AFTER-STORM",
            "WORST",
            "EVEN-AFTER",
            "END",
            "MOVES",
            "BACK-AND-FORTH",
            "LOGINS",
            "MOST/MEAN",
            "LATE",
            "FAILED",
            "UNSERVED",
            "GOT",
            "SLOWEST",
            "TOOK");
    for (Outcome outcome : outcomes) {
      table.row(
          outcome.policy(),
          decimal(outcome.settled()),
          decimal(outcome.settledWorst()),
          outcome.settledAfterSeconds() < 0
              ? "never"
              : String.format(Locale.ROOT, "%.0f s", outcome.settledAfterSeconds()),
          decimal(outcome.end()),
          Integer.toString(outcome.moves()),
          Integer.toString(outcome.oscillations()),
          Integer.toString(outcome.logins()),
          decimal(outcome.loginsMax()),
          Integer.toString(outcome.late()),
          Integer.toString(outcome.failed()),
          Integer.toString(outcome.unserved()),
          decimal(outcome.satisfaction().throughput()),
          decimal(outcome.satisfaction().slowestTwentieth()),
          String.format(Locale.ROOT, "%.1f s", outcome.seconds()));
    }
    return table;
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  private static ObjectNode json(Scenario scenario, List<Outcome> outcomes) {
    ObjectNode result =
        JsonNodeFactory.instance
            .objectNode()
            .put("seed", scenario.seed())
            .put("servers", scenario.servers())
            .put("clients", scenario.clients())
            .put("seconds", scenario.time().toSeconds());
    ArrayNode array = result.putArray("policies");
    for (Outcome outcome : outcomes) {
      ObjectNode node =
          array
              .addObject()
              .put("policy", outcome.policy())
              .put("imbalanceAfterStorm", outcome.settled())
              .put("imbalanceWorst", outcome.settledWorst())
              .put("evenAfterSeconds", outcome.settledAfterSeconds())
              .put("imbalanceAtEnd", outcome.end())
              .put("moves", outcome.moves())
              .put("backAndForth", outcome.oscillations())
              .put("logins", outcome.logins())
              .put("loginsMostOverMean", outcome.loginsMax())
              .put("late", outcome.late())
              .put("failed", outcome.failed())
              .put("unserved", outcome.unserved())
              .put("throughput", outcome.satisfaction().throughput())
              .put("slowestTwentieth", outcome.satisfaction().slowestTwentieth())
              .put("tookSeconds", outcome.seconds());
      ArrayNode imbalance = node.putArray("imbalance");
      for (double each : outcome.imbalance()) {
        imbalance.add(Math.round(each * 1000) / 1000.0);
      }
      ArrayNode moves = node.putArray("movesEachSecond");
      for (int each : outcome.movesEach()) {
        moves.add(each);
      }
    }
    return result;
  }
}
