package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.backups.BackupScheduleRequest;
import io.sandrift.volume.api.backups.BackupScheduleView;
import io.sandrift.volume.api.backups.BackupScheduleView.Rule;
import io.sandrift.volume.api.backups.BackupStatusView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.RateConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.TimeOfDayOptions;
import io.sandrift.volume.schedule.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift backup schedule}, which sets up periodic backups of a volume, a
 * service class, or all volumes with a label. Its subcommands {@code list} and {@code remove} list
 * and remove such schedules.
 */
@Command(
    name = "schedule",
    description = {
      "Back up a volume, a service class or all volumes with a label on a schedule.",
      "",
      "The first backup begins at once. A schedule for the same volumes and target keeps what you don't give. --every replaces all its rules, whose"
          + " backups stay as long as those would keep them. A schedule deletes only scheduled backups, and never a volume's newest good one.",
      "",
      "The disks of a Proxmox guest, and volumes with the same label consistency-group, are backed up at the same instant."
    },
    subcommands = {BackupScheduleCommand.Listing.class, BackupScheduleCommand.Remove.class},
    footer = {
      "  sandrift backup schedule db --to offsite --every 1d --keep 30 --at 02:30 --time-zone Europe/Berlin",
      "  sandrift backup schedule --service-class gold --to offsite --every 1h --keep 24 --every 1d --keep 30",
      "  sandrift backup schedule --label team=web --to nas --every 6h --keep 8"
    })
final class BackupScheduleCommand implements Runnable {

  private static final String NEVER = "never";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Name of one volume.")
  private @Nullable VolumeName volume;

  @Option(
      names = "--service-class",
      paramLabel = "CLASS",
      description = "All volumes of this service class, also future ones.")
  private @Nullable String serviceClass;

  @Option(
      names = "--label",
      paramLabel = "SELECTOR",
      description = "All volumes with these labels, such as team=web.")
  private @Nullable String label;

  @Option(names = "--to", paramLabel = "TARGET", description = "Name of the target.")
  private @Nullable String target;

  @Option(
      names = "--every",
      paramLabel = "INTERVAL",
      description = "How often, such as 15m, 1h, 1d or 2w. May be repeated.")
  private List<String> intervals = new ArrayList<>();

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      description = "How many backups stay; one for each --every.")
  private List<Integer> counts = new ArrayList<>();

  @Mixin private TimeOfDayOptions start = new TimeOfDayOptions();

  @Option(
      names = "--verify-every",
      paramLabel = "INTERVAL",
      description =
          "How often all of a volume's backups are read; 1w for a new schedule. With 'never', damage may go unnoticed until a restore.")
  private @Nullable String verifyEvery;

  @Option(
      names = "--rate",
      paramLabel = "RATE",
      converter = RateConverter.class,
      description = "Limit for each job, such as 50MiB/s; 0 for none.")
  private @Nullable ByteSize rate;

  @Option(
      names = "--prune",
      description = "Delete the earlier scheduled backups that only replaced rules keep.")
  private boolean prunes;

  @Mixin private BackupMixin shared = new BackupMixin();

  @Override
  public void run() {
    if (target == null || intervals.size() != counts.size()) {
      throw incomplete();
    }
    AdminClient server = shared.connect();
    Answer<BackupScheduleView> present = present(server, target);
    // The rules are sent back as they were received, with the fields of later releases.
    List<Answer<Rule>> presentRules = present.elements("rules", Rule.class);
    ObjectNode body =
        new BackupScheduleRequest(
                Objects.toString(volume, null),
                serviceClass,
                label,
                List.of(),
                Optional.ofNullable(verifyEvery),
                prunes,
                rate == null ? present.value().bytesPerSecond() : rate.bytes())
            .json();
    ArrayNode rules = body.putArray("rules");
    for (int i = 0; i < intervals.size(); i++) {
      rules.add(
          timeOf(presentRules, intervals.get(i))
              .put("every", intervals.get(i))
              .put("keep", counts.get(i)));
    }
    if (intervals.isEmpty()) {
      presentRules.forEach(rule -> rules.add(rule.json()));
    }
    if (rules.isEmpty()) {
      throw incomplete();
    }
    rules.forEach(rule -> start.addTo((ObjectNode) rule));
    Answer<BackupScheduleView> answer =
        server.post(
            BackupMixin.target(target) + "/schedules",
            new ApiRequest.Verbatim(body),
            BackupScheduleView.class);
    BackupScheduleView replaced = answer.value().replaced();
    if (replaced != null
        && (prunes || !intervals.isEmpty())
        && !replaced.rules().equals(answer.value().rules())) {
      shared.warn(
          "this replaces '"
              + rules(replaced)
              + "'. "
              + (prunes
                  ? "After the next backup, those that the new rules don't keep are deleted"
                  : "Its backups stay as long as it would keep them, unless you say --prune. For both, give all rules in one command"));
    }
    shared.print(answer, schedule -> table(List.of(schedule)));
  }

  private ParameterException incomplete() {
    return shared.misuse(
        "name volumes, a target, and a --keep for each --every, as in 'db --to offsite --every 1d --keep 30'; or say list or remove");
  }

  /** The schedule that this command changes; empty if it makes a new one. */
  private Answer<BackupScheduleView> present(AdminClient server, String targetName) {
    for (Answer<BackupScheduleView> schedule :
        BackupMixin.status(server).elements("schedules", BackupScheduleView.class)) {
      BackupScheduleView.Scope scope = schedule.value().scope();
      if (schedule.value().target().equals(targetName)
          && (means(Objects.toString(volume, null), name -> name, scope.volume())
              || means(serviceClass, VolumeProperties::serviceClass, scope.serviceClass())
              || means(label, LabelSelector::parse, scope.label()))) {
        return schedule;
      }
    }
    return Answer.of(BackupMixin.object(), BackupScheduleView.class);
  }

  /**
   * A copy of the schedule's rule with that interval, or else of its first, for the time of day.
   */
  private static ObjectNode timeOf(List<Answer<Rule>> rules, String every) {
    JsonNode found = rules.isEmpty() ? null : rules.get(0).json();
    for (Answer<Rule> rule : rules) {
      found = means(every, Interval::parse, rule.value().every()) ? rule.json() : found;
    }
    return found instanceof ObjectNode object ? object.deepCopy() : BackupMixin.object();
  }

  private static boolean means(
      @Nullable String typed, Function<String, Object> parser, @Nullable String stored) {
    try {
      return typed != null && parser.apply(typed).toString().equals(stored);
    } catch (IllegalArgumentException explainedByTheServer) {
      return false;
    }
  }

  private static String rules(BackupScheduleView schedule) {
    StringJoiner rules = new StringJoiner(", ");
    for (Rule rule : schedule.rules()) {
      String at = rule.start() == null ? "" : " at " + TimeOfDayOptions.shown(rule.start());
      rules.add("every " + rule.every() + " keep " + rule.keep() + at);
    }
    return rules.toString();
  }

  private static TextTable table(List<BackupScheduleView> schedules) {
    TextTable table = TextTable.headed("SCHEDULE", "VOLUMES", "TARGET", "VERIFY", "RULES");
    for (BackupScheduleView schedule : schedules) {
      BackupScheduleView.Scope scope = schedule.scope();
      String several =
          scope.label() != null
              ? "label " + scope.label()
              : "class " + Objects.toString(scope.serviceClass(), "");
      table.row(
          schedule.id(),
          Objects.toString(scope.volume(), several),
          schedule.target(),
          Objects.toString(schedule.verifyEvery(), NEVER),
          rules(schedule));
    }
    return table;
  }

  @Command(
      name = "list",
      description = "List the schedules of backups.",
      footer = "  sandrift backup schedule list")
  static final class Listing implements Runnable {

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      shared.requireNothingBefore("all options");
      Answer<BackupStatusView> status = BackupMixin.status(shared.connect());
      shared.print(
          ((ObjectNode) status.json()).retain("schedules"),
          () -> table(status.value().schedules()));
    }
  }

  @Command(
      name = "remove",
      description = "Remove a schedule. Its backups stay.",
      footer = "  sandrift backup schedule remove offsite-3f2a9c41d07e")
  static final class Remove implements Runnable {

    @Parameters(index = "0", paramLabel = "SCHEDULE", description = "As the list shows it.")
    private String schedule = "";

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      shared.requireNothingBefore("all options");
      shared.connect().delete("/v1/backup-schedules/" + ApiPaths.encoded(schedule));
      shared.printResult(
          BackupMixin.object().put("removed", schedule),
          "The schedule is removed. Its backups stay.");
    }
  }
}
