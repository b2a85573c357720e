package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.monitoring.CapacityView;
import io.sandrift.volume.api.monitoring.CapacityView.Growth;
import io.sandrift.volume.api.monitoring.LossView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.SizeConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.Warnings;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster capacity}, which shows the used, free and provisioned space,
 * how much hosts can still write, and how long it will be until a disk is full. It can also show
 * the effect of adding capacity, or of losing a server or a disk.
 */
@Command(
    name = "capacity",
    description = {
      "Show the space that is used, free and provisioned, how much hosts can still write, and how long until a disk is full.",
      "",
      "PROVISIONED is what the thin volumes and their copies take once they are full; snapshots come on top. The forecast needs three minutes of history, and uses up to a week."
    },
    footer = {
      "  sandrift cluster capacity",
      "  sandrift cluster capacity --add 2TiB",
      "  sandrift cluster capacity --without server-2",
      "  sandrift cluster capacity --without server-2:d1"
    })
final class ClusterCapacityCommand implements Runnable {
  @Option(
      names = "--add",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description =
          "As if this much more were provisioned: a planned volume's size times its copies.")
  private ByteSize more = new ByteSize(0);

  @Option(
      names = "--without",
      paramLabel = "SERVER|DISK|ZONE",
      description =
          "Show what its loss would do: which volumes stop, how much is copied, and how full each server ends. Changes nothing.")
  private @Nullable String without;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    if (without != null && more.bytes() > 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--without goes by the data that are there; leave out --add");
    }
    AdminClient server = shared.connect();
    if (without != null) {
      Answer<LossView> loss =
          server.get("/v1/capacity/without/" + ApiPaths.encoded(without), LossView.class);
      shared.print(loss, CapacityViews::servers);
      printLines(CapacityViews.effects(loss.value()));
      return;
    }
    Answer<CapacityView> answer =
        server.get("/v1/capacity?addBytes=" + more.bytes(), CapacityView.class);
    shared.print(answer, capacity -> withClasses(table(capacity), server));
    printLines(CapacityViews.writable(answer.value()));
    Warnings.print(answer.value().warnings(), shared.format(), shared.out());
    MissingServersWarning.print(answer.value().missing(), shared.err());
  }

  private void printLines(List<String> lines) {
    if (shared.isTable()) {
      lines.forEach(line -> shared.out().println(ControlCharacters.escapeLine(line)));
      shared.out().flush();
    }
  }

  private static TextTable table(CapacityView capacity) {
    TextTable table =
        TextTable.headed("SERVER", "CAPACITY", "USED", "FREE", "PROVISIONED", "FULL IN");
    for (CapacityView.Server server : capacity.servers()) {
      row(table, server.id(), server.space(), forecast(server.space(), server.growth()));
      if (server.classes() != null) {
        for (CapacityView.OfClass its : server.classes()) {
          row(
              table,
              server.id() + " (" + its.diskClass() + ")",
              its.space(),
              forecast(its.space(), its.growth()));
        }
      }
    }
    Long fullIn = capacity.growth() == null ? null : capacity.growth().fullInSeconds();
    row(
        table,
        "(all)",
        capacity.space(),
        fullIn == null ? "-" : time(fullIn) + " (" + capacity.fullFirst() + ")");
    return table;
  }

  private static TextTable withClasses(TextTable table, AdminClient server) {
    List<DisksView.ClassSpace> classes;
    try {
      classes = server.get("/v1/disks", DisksView.class).value().classes();
    } catch (CommandFailure olderServer) {
      return table;
    }
    if (classes != null && classes.size() > 1) {
      for (DisksView.ClassSpace sum : classes) {
        table.row(
            "(" + sum.diskClass() + ")",
            size(sum.capacityBytes()),
            size(sum.usedBytes()),
            size(Math.max(0, sum.capacityBytes() - sum.usedBytes())),
            "-",
            "-");
      }
    }
    return table;
  }

  private static void row(TextTable table, String name, CapacityView.Bytes space, String forecast) {
    String share =
        space.capacityBytes() > 0
            ? " (%.0f %%)"
                .formatted(Math.ceil(100.0 * space.promisedBytes() / space.capacityBytes()))
            : "";
    table.row(
        name,
        size(space.capacityBytes()),
        size(space.usedBytes()),
        size(space.freeBytes()),
        size(space.promisedBytes()) + share,
        forecast);
  }

  private static String forecast(CapacityView.Bytes space, @Nullable Growth growth) {
    if (space.freeBytes() == 0) {
      return "full now";
    }
    if (growth == null) {
      return "not known yet";
    }
    if (growth.fullInSeconds() == null) {
      return "not filling";
    }
    return "%s (%s a day over the last %s)"
        .formatted(
            time(growth.fullInSeconds()),
            size(growth.growthBytesPerDay()),
            time(growth.basisSeconds()));
  }

  private static String time(long seconds) {
    return Words.rounded(Duration.ofSeconds(seconds));
  }
}
