package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.scrub.ScrubRequest;
import io.sandrift.volume.api.scrub.ScrubView;
import io.sandrift.volume.api.scrub.ServerScrubView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.RateConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift store scrub}, which has the servers check all stored blocks against
 * their checksums, repair damaged ones from other replicas, and report where replicas differ. The
 * scrub continues if the command ends.
 */
@Command(
    name = "scrub",
    description = {
      "Check all stored blocks against their checksums, and repair them from other copies.",
      "Compare the copies of replicated volumes, and report where they differ.",
      "Volumes stay in use. The scrub continues if this command is ended."
    },
    exitCodeList = {
      "1:damage or differences remain, copies couldn't be compared, or a server refused or didn't answer",
      "3:there is no such server"
    },
    footer = {
      "  sandrift store scrub",
      "  sandrift store scrub server-2 --rate 500MiB",
      "  sandrift store scrub --keep-primary",
      "  sandrift store scrub --status -o json"
    })
final class StoreScrubCommand implements Runnable {

  private static final String PATH = "/v1/scrub";
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "SERVER",
      description = "Only this one (default: all that are running).")
  private String server = "";

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      converter = RateConverter.class,
      description = "Maximum that a server reads per second (default: its store.scrub-rate).")
  private @Nullable ByteSize rate;

  @Option(
      names = "--keep-primary",
      description =
          "Where copies differ, overwrite the others with the primary's data, unless they all agree with each other.")
  private boolean keepsPrimary;

  @Option(names = "--no-wait", description = "Only begin.")
  private boolean isImpatient;

  @Option(names = "--status", description = "Begin nothing; show the progress and the damage.")
  private boolean onlyShows;

  @Mixin private AdminMixin admin = new AdminMixin();

  @Override
  public void run() {
    if (onlyShows && (rate != null || keepsPrimary)) {
      throw admin.misuse(
          "--status begins no scrub; leave out either it or "
              + (keepsPrimary ? "--keep-primary" : "--rate"));
    }
    AdminClient client = admin.connect();
    Answer<ScrubView> first = onlyShows ? fetchStatus(client) : begin(client);
    Answer<ScrubView> last = onlyShows || isImpatient ? first : awaitEnd(client, first);
    ScrubView scrub = last.value();
    admin.print(last, StoreScrubCommand::servers);
    if (admin.isTable()) {
      admin.section(damage(scrub));
      admin.section(differences(scrub));
    }
    requireAllAnswers(first.value(), scrub);
    if (!isImpatient && scrub.servers().stream().anyMatch(each -> each.damagedBlocks() > 0)) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "no other copy could repair these blocks; check the disk, and write them anew or restore them from a backup");
    }
    if (!isImpatient) {
      requireEqualCopies(scrub);
    }
  }

  private void requireEqualCopies(ScrubView scrub) {
    if (scrub.servers().stream().anyMatch(each -> each.comparison().unrepairedBytes() > 0)) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "some copies still differ; check these data, then write them anew or add --keep-primary");
    }
    if (scrub.servers().stream().anyMatch(each -> each.comparison().skippedPartitions() > 0)
        && !onlyShows) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "some copies couldn't be compared; scrub again when all their servers answer and run this version");
    }
  }

  private Answer<ScrubView> begin(AdminClient client) {
    return client.post(
        PATH,
        new ScrubRequest(server, Optional.ofNullable(rate).map(ByteSize::bytes), keepsPrimary),
        ScrubView.class);
  }

  private Answer<ScrubView> fetchStatus(AdminClient client) {
    return client.get(
        server.isEmpty() ? PATH : PATH + "?server=" + ApiPaths.encoded(server), ScrubView.class);
  }

  private Answer<ScrubView> awaitEnd(AdminClient client, Answer<ScrubView> first) {
    String told = "";
    for (Answer<ScrubView> scrub = first; ; scrub = fetchStatus(client)) {
      StringJoiner busy = new StringJoiner(", ");
      for (ServerScrubView each : scrub.value().servers()) {
        if (!each.state().is(ServerScrubView.State.IDLE)) {
          busy.add(each.server() + ": " + state(each));
        }
      }
      if (busy.length() == 0) {
        return scrub;
      }
      if (!told.equals(busy.toString())) {
        told = busy.toString();
        admin.note(told);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static void requireAllAnswers(ScrubView first, ScrubView last) {
    Set<String> reasons = new LinkedHashSet<>();
    first.missing().forEach(absent -> reasons.add(absent.reason()));
    last.missing().forEach(absent -> reasons.add(absent.reason()));
    for (String began : asked(first)) {
      if (!asked(last).contains(began)) {
        reasons.add("server " + began + " has stopped; its scrub continues when it is back");
      }
    }
    if (!reasons.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILURE, ControlCharacters.escapeLine(String.join("; ", reasons)));
    }
  }

  /** The servers that were running, whether or not they have answered. */
  private static List<String> asked(ScrubView scrub) {
    return Stream.concat(
            scrub.servers().stream().map(ServerScrubView::server),
            scrub.missing().stream().map(MissingServer::server))
        .toList();
  }

  private static String state(ServerScrubView server) {
    long percent = 100 * server.doneBytes() / Math.max(1, server.totalBytes());
    return server.state()
        + (server.state().is(ServerScrubView.State.RUNNING) ? " (" + percent + " %)" : "");
  }

  private static TextTable servers(ScrubView scrub) {
    TextTable table =
        TextTable.headed(
            "SERVER", "STATE", "SIZE", "FOUND", "STILL DAMAGED", "LAST COMPLETE", "DIFFERED");
    for (ServerScrubView server : scrub.servers()) {
      table.row(
          server.server(),
          state(server),
          size(server.totalBytes()),
          Long.toString(server.foundBlocks()),
          Long.toString(server.damagedBlocks()),
          Objects.toString(server.lastEnded(), "never"),
          size(server.comparison().differingBytes()));
    }
    return table;
  }

  private static TextTable damage(ScrubView scrub) {
    TextTable table = TextTable.headed("SERVER", "OFFSET", "LENGTH", "DAMAGED IN");
    for (ServerScrubView server : scrub.servers()) {
      for (ServerScrubView.Damage range : server.damage()) {
        table.row(
            server.server(),
            Long.toString(range.offset()),
            Long.toString(range.length()),
            Words.listed(range.names()));
      }
    }
    return table;
  }

  private static TextTable differences(ScrubView scrub) {
    TextTable table = TextTable.headed("COPY AT", "OFFSET", "LENGTH", "REPAIRED", "DIFFERED IN");
    Set<ServerScrubView.Difference> ranges = new LinkedHashSet<>();
    scrub.servers().forEach(server -> ranges.addAll(server.comparison().ranges()));
    for (ServerScrubView.Difference range : ranges) {
      table.row(
          range.copyAt(),
          Long.toString(range.offset()),
          Long.toString(range.length()),
          range.repaired() ? "yes" : "no",
          Words.listed(range.names()));
    }
    return table;
  }
}
