package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.RedundancyView;
import io.sandrift.volume.api.volumes.RelativesView;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.cli.Warnings;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift volume replicas}, which changes a volume's number of replicas while
 * it stays in use, and shows the progress.
 */
@Command(
    name = "replicas",
    description = {
      "Change a volume's number of copies. It stays in use.",
      "Unless you have chosen its --min-in-sync, that follows: 2 with three copies, otherwise 1. It rises only once two copies are in sync.",
      "Shows the progress until that is done; the servers continue if this command is ended."
    },
    footer = {"  sandrift volume replicas db 3", "  sandrift volume replicas db 2 --no-wait"})
final class VolumeReplicasCommand implements Runnable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Mixin private NameArgument name = new NameArgument();

  @Parameters(index = "1", paramLabel = "N", description = "How many copies, 1 to 3.")
  private int replicas;

  @Option(names = "--no-wait", description = "Only begin; 'volume show' tells how far it is.")
  private boolean isImpatient;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "How long to wait while nothing advances (default ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 120;

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    AdminClient client = shared.connect();
    String path = name.path();
    int before = client.get(path, VolumeView.class).value().properties().replicas();
    if (replicas >= 1 && replicas < before) {
      consent.require(
          List.of(
              "volume '%s' goes from %d copies to %d, so the loss of %s can lose its data"
                  .formatted(
                      name,
                      before,
                      replicas,
                      replicas == 1 ? "one server or disk" : "two servers")),
          shared.err());
    }
    Answer<VolumeView> changed =
        client.put(
            path + "/properties",
            VolumeChangeRequest.of(VolumeProperties.REPLICAS, replicas),
            VolumeView.class);
    Warnings.print(changed.value().warnings(), shared.format(), shared.err());
    RelativesView relatives = changed.value().family().relatives();
    if (relatives != null) {
      shared.note("This holds for its relatives too: " + VolumeViews.relatives(relatives));
    }
    shared.print(
        isImpatient ? changed : watch(client, path),
        volume -> VolumeViews.redundancy(TextTable.ofPairs(), volume.redundancy()));
  }

  private Answer<VolumeView> watch(AdminClient client, String path) {
    String last = "";
    long advanced = System.nanoTime();
    while (true) {
      Answer<VolumeView> answer = client.get(path, VolumeView.class);
      VolumeView volume = answer.value();
      if (volume.properties().replicas() != replicas) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "somebody else has set its replicas to " + volume.properties().replicas());
      }
      RedundancyView redundancy = volume.redundancy();
      if (redundancy != null
          && redundancy.hasAllCopies()
          && redundancy.partitions().surplus() == 0) {
        return answer;
      }
      String line = progress(redundancy);
      if (!line.equals(last)) {
        shared.note(line);
        last = line;
        advanced = System.nanoTime();
      } else if (System.nanoTime() - advanced > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "nothing has advanced for %d s, and the servers keep trying; %s"
                .formatted(
                    timeoutSeconds,
                    ControlCharacters.escapeLine(
                        Optional.ofNullable(redundancy)
                            .map(RedundancyView::advice)
                            .orElse("see 'sandrift cluster status'"))));
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private static String progress(@Nullable RedundancyView redundancy) {
    if (redundancy == null) {
      return "it isn't open at this server yet";
    }
    return redundancy.hasAllCopies()
        ? "dropping copies of " + Words.counted(redundancy.partitions().surplus(), "partition")
        : ControlCharacters.escapeLine(redundancy.summary());
  }
}
