package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.PlanProgressView;
import io.sandrift.volume.api.repartition.PlanRunView;
import io.sandrift.volume.api.repartition.PlanView;
import io.sandrift.volume.api.repartition.VolumeLoadView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.repartition.ServerEffect;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Formats repartition plans, their progress and the load of partitions as tables. */
public final class RepartitionViews {

  /** A plan's table has no more rows than this; the whole plan is in its JSON. */
  private static final int SHOWN_MOVES = 40;

  private RepartitionViews() {}

  static void plan(PrintWriter out, PlanView plan) {
    List<PlanView.MoveRow> moves = plan.moves();
    if (moves.isEmpty()) {
      out.println("Nothing has to move (" + ControlCharacters.escapeLine(plan.purpose()) + ").");
      out.flush();
      return;
    }
    TextTable table = TextTable.headed("VOLUME", "PARTITION", "FROM", "TO", "BYTES");
    for (int i = 0; i < Math.min(SHOWN_MOVES, moves.size()); i++) {
      PlanView.MoveRow move = moves.get(i);
      table.row(
          move.volume(),
          String.valueOf(move.partition()),
          move.from(),
          move.to(),
          size(move.bytes()));
    }
    table.print(out);
    if (moves.size() > SHOWN_MOVES) {
      out.println("... and " + (moves.size() - SHOWN_MOVES) + " more; -o json shows all.");
    }
    out.println();
    effects(out, plan);
    out.println();
    TextTable.ofPairs()
        .row("Purpose", plan.purpose())
        .row("Moves", Integer.toString(moves.size()))
        .row("Bytes", size(plan.bytes()))
        .row("Least possible", size(least(plan)))
        .row("Expected time", time(plan))
        .print(out);
  }

  /** The planner's estimate is for a perfect balance, which a plan of whole partitions may miss. */
  private static long least(PlanView plan) {
    return Math.min(plan.leastBytes(), plan.bytes());
  }

  private static void effects(PrintWriter out, PlanView plan) {
    TextTable table = TextTable.headed("SERVER", "PARTITIONS", "USED", "FULL", "PRESSURE");
    for (ServerEffect server : plan.servers()) {
      long capacity = server.capacityBytes();
      table.row(
          server.server().value(),
          server.partitionsBefore() + " -> " + server.partitionsAfter(),
          size(server.usedBytesBefore()) + " -> " + size(server.usedBytesAfter()),
          percent(server.usedBytesBefore(), capacity)
              + " -> "
              + percent(server.usedBytesAfter(), capacity),
          String.format(
              Locale.ROOT, "%.2f -> %.2f", server.pressureBefore(), server.pressureAfter()));
    }
    table.print(out);
  }

  private static String time(PlanView plan) {
    if (plan.expectedSeconds() == null || plan.expectedBytesPerSecond() == null) {
      return "unknown: nothing was copied here yet";
    }
    return seconds(plan.expectedSeconds()) + " at " + size(plan.expectedBytesPerSecond()) + "/s";
  }

  static TextTable run(PlanRunView plan) {
    return runs(List.of(plan));
  }

  static TextTable runs(List<PlanRunView> plans) {
    TextTable table = TextTable.headed("ID", "STATE", "MOVES", "BYTES", "CREATED", "BY", "PURPOSE");
    for (PlanRunView plan : plans) {
      table.row(
          String.valueOf(plan.id()),
          plan.state().toString(),
          String.valueOf(plan.moves()),
          size(plan.bytes()),
          plan.created().toString(),
          plan.by(),
          plan.purpose());
    }
    return table;
  }

  static TextTable progress(PlanProgressView progress) {
    PlanRunView plan = progress.run();
    long limit = plan.bytesPerSecond();
    TextTable table =
        TextTable.ofPairs()
            .row("Plan", plan.id() + ": " + plan.purpose())
            .row("State", plan.state().toString())
            .row("Moves", progress.movesMade() + " of " + plan.moves() + " made")
            .row("Bytes", size(progress.bytesMoved()) + " of " + size(plan.bytes()))
            .row(
                "Rate",
                size(progress.currentBytesPerSecond())
                    + "/s"
                    + (limit > 0 ? ", limit " + new ByteSize(limit) + "/s" : ""));
    if (progress.secondsLeft() != null) {
      table.row("Time left", seconds(progress.secondsLeft()));
    }
    if (!plan.note().isEmpty()) {
      table.row("Note", plan.note());
    }
    for (PlanProgressView.ServerActivity server : progress.servers()) {
      long total = server.totalBytes();
      table.row(
          server.server(),
          server.activity()
              + (total > 0
                  ? ", " + size(server.copiedBytes()) + " of " + new ByteSize(total)
                  : ""));
    }
    return table;
  }

  public static TextTable load(VolumeLoadView load) {
    TextTable table = TextTable.headed("PARTITION", "SERVER", "IOPS", "BYTES/S");
    for (VolumeLoadView.PartitionLoad partition : load.partitions()) {
      Double operations = partition.operationsPerSecond();
      Double bytes = partition.bytesPerSecond();
      table.row(
          String.valueOf(partition.partition()),
          partition.server(),
          operations == null ? "-" : String.format(Locale.ROOT, "%.1f", operations),
          bytes == null ? "-" : new ByteSize(bytes.longValue()).toString());
    }
    return table;
  }

  private static String seconds(long seconds) {
    Duration time = Duration.ofSeconds(seconds);
    return seconds < 120
        ? seconds + " s"
        : time.toHours() > 0
            ? time.toHours() + " h " + time.toMinutesPart() + " min"
            : time.toMinutes() + " min";
  }

  private static String percent(long part, long whole) {
    return whole <= 0 ? "-" : Math.round(part * 100.0 / whole) + "%";
  }

  private static String size(long bytes) {
    return new ByteSize(Math.max(0, bytes)).toString();
  }
}
