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
import java.util.ArrayList;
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
      "PROVISIONED is what the thin volumes and their copies take once they are full; snapshots come on top. SAVED appears once data are compressed, and shrinks when hosts overwrite them. The forecast needs three minutes of history, and uses up to a week."
    },
    footer = {
      "  sandrift cluster capacity",
      "  sandrift cluster capacity --add 2TiB",
      "  sandrift cluster capacity --without server-2",
      "  sandrift cluster capacity --without server-2:d1"
    })
final class ClusterCapacityCommand implements Runnable {
  private static final int SAVED_COLUMN = 3;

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
    shared.print(answer, capacity -> table(capacity, classes(server)));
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

  private static TextTable table(CapacityView capacity, List<DisksView.ClassSpace> classes) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("SERVER", "CAPACITY", "USED", "SAVED", "FREE", "PROVISIONED", "FULL IN"));
    for (CapacityView.Server server : capacity.servers()) {
      rows.add(
          row(
              server.id(),
              server.space(),
              server.savedBytes(),
              forecast(server.space(), server.growth())));
      if (server.classes() != null) {
        for (CapacityView.OfClass its : server.classes()) {
          String name = server.id() + " (" + its.diskClass() + ")";
          rows.add(row(name, its.space(), null, forecast(its.space(), its.growth())));
        }
      }
    }
    Long fullIn = capacity.growth() == null ? null : capacity.growth().fullInSeconds();
    rows.add(
        row(
            "(all)",
            capacity.space(),
            capacity.savedBytes(),
            fullIn == null ? "-" : time(fullIn) + " (" + capacity.fullFirst() + ")"));
    for (DisksView.ClassSpace sum : classes) {
      String free = size(Math.max(0, sum.capacityBytes() - sum.usedBytes()));
      rows.add(
          List.of(
              "(" + sum.diskClass() + ")",
              size(sum.capacityBytes()),
              size(sum.usedBytes()),
              "-",
              free,
              "-",
              "-"));
    }
    TextTable table = TextTable.headed(cells(rows.get(0), capacity));
    rows.stream().skip(1).forEach(row -> table.row(cells(row, capacity)));
    return table;
  }

  /** Leaves out the column SAVED while nothing is compressed. */
  private static String[] cells(List<String> row, CapacityView capacity) {
    List<String> cells = new ArrayList<>(row);
    if (capacity.savedBytes() == null) {
      cells.remove(SAVED_COLUMN);
    }
    return cells.toArray(String[]::new);
  }

  /** None unless the cluster has several. */
  private static List<DisksView.ClassSpace> classes(AdminClient server) {
    try {
      List<DisksView.ClassSpace> classes =
          server.get("/v1/disks", DisksView.class).value().classes();
      return classes != null && classes.size() > 1 ? classes : List.of();
    } catch (CommandFailure olderServer) {
      return List.of();
    }
  }

  private static List<String> row(
      String name, CapacityView.Bytes space, @Nullable Long savedBytes, String forecast) {
    String share =
        space.capacityBytes() > 0
            ? " (%.0f %%)"
                .formatted(Math.ceil(100.0 * space.promisedBytes() / space.capacityBytes()))
            : "";
    return List.of(
        name,
        size(space.capacityBytes()),
        size(space.usedBytes()),
        savedBytes == null ? "-" : size(savedBytes),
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
