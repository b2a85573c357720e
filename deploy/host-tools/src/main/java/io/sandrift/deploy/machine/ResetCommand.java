package io.sandrift.deploy.machine;

import io.sandrift.deploy.devices.FormattedDisk;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.deploy.local.Services;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift cluster reset}: stops Sandrift on this machine, and moves its keys and data away,
 * so that it can be set up again.
 */
@Command(
    name = "reset",
    description = {
      "Let this machine start over: after a wrong 'init' or 'join', after its removal, or as a clone.",
      "",
      "Stops Sandrift here, and moves its keys and data into directories named before-reset-TIME. Deletes nothing, and tells no other machine. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {"4:the machine's cluster still counts on it", "6:this user may not do it"},
    footer = {
      "  sandrift cluster reset",
      "  sandrift cluster reset --yes",
      "  sandrift cluster reset --force --yes"
    })
final class ResetCommand implements Runnable {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** These show a directory to be Sandrift's. They move last, so that a repeated run finds it. */
  private static final List<String> MARKS = List.of("zookeeper", "server.json", "machine.json");

  @Mixin private Consent.AfterPreview consent = new Consent.AfterPreview();

  @Option(
      names = "--force",
      description =
          "Needed on a clone. On a member that wasn't removed first, the cluster loses that vote and those copies.")
  private boolean isForced;

  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  ResetCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(options, spec, this::carryOut);
  }

  private void carryOut(LocalMachine local) throws IOException, SetupException {
    Optional<MachineState> state = isForced ? readable(local) : local.directory.state();
    if (!isForced) {
      state.ifPresent(found -> requireUnneeded(local, found));
    }
    SettingsReader settings = options.reader();
    Path data =
        Path.of(
                state
                    .filter(found -> !settings.isGiven(ServerSettings.DATA_DIR))
                    .map(MachineState::dataDir)
                    .orElse(settings.peek(ServerSettings.DATA_DIR)))
            .toAbsolutePath()
            .normalize();
    Path disks = Path.of(settings.peek(ServerSettings.STORE_DISKS)).toAbsolutePath().normalize();
    Path keys = local.directory.path();
    Set<Path> mounts = DiskLabel.below(disks).keySet();
    List<Path> places = new ArrayList<>(mounts);
    Stream.of(data, keys)
        .filter(place -> MARKS.stream().map(place::resolve).anyMatch(Files::exists))
        .forEach(places::add);
    List<String> named = places.stream().map(Path::toString).toList();
    String words;
    if (places.isEmpty()) {
      words = "This machine has no keys and no data; 'init' or 'join' can set it up.";
    } else if (!consent.isGiven()) {
      words =
          "--yes stops Sandrift here, and sets aside the keys and all volumes' data in %s. Nothing was changed."
              .formatted(String.join(", ", named));
    } else {
      String name = FormattedDisk.ASIDE + TIME.format(Instant.now());
      try (Closeable alone = local.lock(data)) {
        local.stop();
        for (Services.Service service : Services.Service.values()) {
          local.services.disable(service);
        }
        try (Closeable noServer = new EmbeddedZooKeeperData(data).lock()) {
          for (Path place : places) {
            setAside(
                place,
                name,
                entry ->
                    mounts.contains(place)
                        ? entry.endsWith("sandrift")
                        : !keys.startsWith(entry) && !disks.startsWith(entry));
          }
        }
      }
      words =
          "This machine can 'init' or 'join' again. Delete the old keys and data once you are sure:"
              + places.stream()
                  .map(place -> "\n  " + place.resolve(name))
                  .collect(Collectors.joining());
    }
    LocalMachine.print(
        spec, output.format(), words, Map.of("done", consent.isGiven(), "directories", named));
  }

  private static Optional<MachineState> readable(LocalMachine local) {
    try {
      return local.directory.state();
    } catch (SetupException e) {
      return Optional.empty();
    }
  }

  /** A clone can't be told from a member whose interface is down. */
  private static void requireUnneeded(LocalMachine local, MachineState state) {
    Machine self = state.machine();
    if (state.obstacle().isPresent()) {
      return;
    }
    if (!MachineIdentityOptions.isOwn(self.address())) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this machine hasn't the address %s of member %s. If it is that member, bring the interface up, or run 'sandrift cluster address'; if it is a clone, add --force"
              .formatted(self.address(), self.name()));
    }
    if (local.directory.seats().isEmpty()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%s can't be read, so the cluster may count on this machine; start sandrift-zookeeper, which writes it again, or add --force"
              .formatted(local.directory.membersFile()));
    }
    if (!local.directory.otherMembers(self).isEmpty()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "the cluster counts on this machine; run 'sandrift server remove %s' first, and wait until the machine has stopped. On a clone, or to abandon the whole cluster, add --force"
              .formatted(self.name()));
    }
  }

  private static void setAside(Path place, String name, Predicate<Path> isOurs) throws IOException {
    Path aside = Files.createDirectories(place.resolve(name));
    try (Stream<Path> entries = Files.list(place)) {
      for (String entry :
          entries
              .filter(isOurs)
              .map(each -> each.getFileName().toString())
              .sorted(Comparator.comparingInt(MARKS::indexOf))
              .toList()) {
        if (!entry.matches(FormattedDisk.ASIDE + ".*|lost\\+found|command\\.lock")) {
          DurableFiles.rename(place.resolve(entry), aside.resolve(entry));
        }
      }
    }
  }
}
