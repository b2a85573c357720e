package io.sandrift.volume.cli.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.snapshots.SnapshotScheduleList;
import io.sandrift.volume.api.snapshots.SnapshotScheduleView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.TextConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.TimeOfDayOptions;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.cli.Warnings;
import io.sandrift.volume.schedule.Interval;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift snapshot schedule}, which sets up periodic snapshots of a volume, and
 * how many of them are kept. Its subcommands {@code list} and {@code remove} list and remove such
 * schedules.
 */
@Command(
    name = "schedule",
    description = {
      "Take snapshots of a volume on a schedule, and delete the oldest.",
      "",
      "The first is taken at once, the next ones on the hour, at midnight UTC, and so on, or as --at"
          + " and --time-zone say. A schedule keeps its time until you give another. It deletes only its"
          + " own snapshots, and none that is published or held. The volume's schedules with other"
          + " intervals stay as they are."
    },
    subcommands = {SnapshotScheduleCommand.Listing.class, SnapshotScheduleCommand.Remove.class},
    footer = {
      "  sandrift snapshot schedule db --every 1h --keep 24 --every 1d --keep 30",
      "  sandrift snapshot schedule db --every 1d --keep 30 --at 02:30 --time-zone Europe/Berlin",
      "  sandrift snapshot schedule list",
      "  sandrift snapshot schedule remove db --every 1h"
    })
final class SnapshotScheduleCommand implements Runnable {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Name of the volume.")
  private @Nullable VolumeName volume;

  @Option(
      names = "--every",
      paramLabel = "INTERVAL",
      converter = IntervalConverter.class,
      description = "How often, such as 15m, 1h, 1d or 2w. May be repeated.")
  private List<Interval> intervals = new ArrayList<>();

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      description = "How many snapshots stay; one for each --every.")
  private List<Integer> counts = new ArrayList<>();

  @Mixin private TimeOfDayOptions start = new TimeOfDayOptions();
  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    if (volume == null || intervals.isEmpty() || intervals.size() != counts.size()) {
      throw shared.misuse(
          "name a volume and a --keep for each --every, as in 'db --every 1h --keep 24'; or say"
              + " list or remove");
    }
    AdminClient server = shared.connect();
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode wanted = body.putArray("schedules");
    Map<Interval, JsonNode> present = new HashMap<>();
    Answer<SnapshotScheduleList> before = server.get(path(volume), SnapshotScheduleList.class);
    // The schedules are sent back as they were received, with the fields of later releases.
    for (Answer<SnapshotScheduleView> schedule :
        before.elements("schedules", SnapshotScheduleView.class)) {
      Interval every = Interval.parse(schedule.value().every());
      present.put(every, schedule.json());
      if (!intervals.contains(every)) {
        wanted.add(schedule.json());
      }
    }
    for (int i = 0; i < intervals.size(); i++) {
      ObjectNode schedule =
          present.get(intervals.get(i)) instanceof ObjectNode same ? same : body.objectNode();
      schedule.put("every", intervals.get(i).toString()).put("keep", counts.get(i));
      wanted.add(start.addTo(schedule));
    }
    print(
        shared,
        server.put(path(volume), new ApiRequest.Verbatim(body), SnapshotScheduleList.class));
  }

  private static String path(@Nullable VolumeName volume) {
    return ApiPaths.VOLUMES + "/" + volume + "/schedules";
  }

  private static void print(AdminMixin shared, Answer<SnapshotScheduleList> answer) {
    shared.print(answer, SnapshotScheduleCommand::table);
    Warnings.print(answer.value().warnings(), shared.format(), shared.err());
  }

  private static TextTable table(SnapshotScheduleList list) {
    TextTable table = TextTable.headed("VOLUME", "EVERY", "KEEP", "NEXT", "STATE", "AT");
    for (SnapshotScheduleView schedule : list.schedules()) {
      String state = schedule.lastError() == null ? "ok" : "failing: " + schedule.lastError();
      table.row(
          schedule.volume(),
          schedule.every(),
          Integer.toString(schedule.keep()),
          schedule.paused() ? "-" : schedule.next().toString(),
          schedule.paused() ? "starts at promotion" : state,
          TimeOfDayOptions.shown(schedule.start()));
    }
    return table;
  }

  /** {@code sandrift snapshot schedule list}. */
  @Command(
      name = "list",
      description = "List the schedules, when each runs next, and why one fails.",
      footer = {
        "  sandrift snapshot schedule list",
        "  sandrift snapshot schedule list db -o json"
      })
  static final class Listing implements Runnable {

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "VOLUME",
        converter = NameConverter.class,
        description = "Only those of this volume.")
    private @Nullable VolumeName volume;

    @Mixin private VolumeMixin shared = new VolumeMixin();

    @Override
    public void run() {
      shared.requireNothingBefore("the volume and all options");
      print(
          shared,
          shared
              .connect()
              .get(volume == null ? "/v1/schedules" : path(volume), SnapshotScheduleList.class));
    }
  }

  /** {@code sandrift snapshot schedule remove}. */
  @Command(
      name = "remove",
      description = "Remove a volume's schedules, and list those that are left. Snapshots stay.",
      footer = {
        "  sandrift snapshot schedule remove db --every 1h",
        "  sandrift snapshot schedule remove db"
      })
  static final class Remove implements Runnable {

    @Mixin private VolumeArgument volume = new VolumeArgument();

    @Option(
        names = "--every",
        paramLabel = "INTERVAL",
        converter = IntervalConverter.class,
        description = "Only the one with this interval.")
    private @Nullable Interval every;

    @Mixin private VolumeMixin shared = new VolumeMixin();

    @Override
    public void run() {
      shared.requireNothingBefore("the volume and all options");
      print(
          shared,
          shared
              .connect()
              .delete(
                  volume.path() + "/schedules" + (every == null ? "" : "/" + every),
                  SnapshotScheduleList.class));
    }
  }

  static final class IntervalConverter extends TextConverter<Interval> {
    IntervalConverter() {
      super(Interval::parse);
    }
  }
}
