package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.monitoring.CapacityView;
import io.sandrift.volume.api.monitoring.LossView;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the parts of {@code sandrift cluster capacity} that show how much hosts can still write,
 * and what the loss of a server, disk or zone would do.
 */
final class CapacityViews {

  private CapacityViews() {}

  /** A line for each number of copies; none from a server of 0.5. */
  static List<String> writable(CapacityView capacity) {
    List<String> lines = new ArrayList<>();
    for (CapacityView.Writable its : capacity.writable()) {
      long more = its.anyZoneBytes() - its.bytes();
      lines.add(
          "With %s, hosts can still write %s"
                  .formatted(Words.counted(its.copies(), "copy", "copies"), size(its.bytes()))
              + (its.safeBytes() != null
                  ? "; " + size(its.safeBytes()) + " if a lost server must still be rebuilt."
                  : ".")
              + (more > 0 ? " Another " + size(more) + " fit if copies share a zone." : ""));
    }
    return lines;
  }

  static TextTable servers(LossView loss) {
    TextTable table = TextTable.headed("SERVER", "CAPACITY", "USED NOW", "USED AFTERWARDS");
    for (LossView.Server server : loss.servers()) {
      table.row(
          server.id(),
          size(server.capacityBytes()),
          used(server, server.usedBytes()),
          used(server, server.usedBytesAfter()));
    }
    return table;
  }

  static List<String> effects(LossView loss) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Without %s, %s."
            .formatted(
                loss.without(),
                loss.stopped().isEmpty()
                    ? "no volume stops"
                    : "these volumes stop: " + Words.listed(loss.stopped())));
    if (!loss.writesWait().isEmpty()) {
      lines.add("Writes wait for a rebuild in: " + Words.listed(loss.writesWait()) + ".");
    }
    lines.add(
        size(loss.copiedBytes())
            + " are copied"
            + (loss.waitsForRemoval() && loss.copiedBytes() > 0
                ? ", but only after 'sandrift server remove' of "
                    + Words.listed(loss.lostServers())
                    + ": so many servers count as an outage."
                : "."));
    if (!loss.notRebuilt().isEmpty()) {
      lines.add(
          "These keep too few copies, for lack of free space or of servers: "
              + Words.listed(loss.notRebuilt())
              + ".");
    }
    return lines;
  }

  private static String used(LossView.Server server, long bytes) {
    return "%s (%d %%)".formatted(size(bytes), Math.round(100.0 * bytes / server.capacityBytes()));
  }
}
