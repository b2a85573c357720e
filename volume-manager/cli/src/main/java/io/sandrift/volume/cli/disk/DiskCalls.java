package io.sandrift.volume.cli.disk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The code that the {@code sandrift disk} commands share: it calls the admin API, waits for a disk
 * to be drained, and prints the table of disks.
 */
public final class DiskCalls {
  public static final String DISKS = "/v1/disks";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** A move that has failed is tried again, so only a lasting problem ends the wait. */
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  private final AdminMixin admin;
  private final Supplier<AdminClient> server;

  public DiskCalls(AdminMixin admin) {
    this(admin, admin::connect);
  }

  public DiskCalls(AdminMixin admin, Supplier<AdminClient> server) {
    this.admin = admin;
    this.server = server;
  }

  public JsonNode change(String disk, String action, JsonNode body) {
    String path = pathOf(disk, action);
    return server.get().post(path, body);
  }

  static String pathOf(String disk, String action) {
    return split(disk).stream()
        .map(ApiPaths::encoded)
        .collect(Collectors.joining("/", DISKS + "/", "/" + action));
  }

  /** The server and the disk's name. */
  public static List<String> split(String disk) {
    String[] parts = disk.split(":", -1);
    if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "'" + disk + "' is no disk; write SERVER:DISK, such as c:d2");
    }
    return List.of(parts);
  }

  static ObjectNode consent(boolean allowsPlain) {
    return JsonNodeFactory.instance.objectNode().put("allowPlain", allowsPlain);
  }

  public static ObjectNode addition(
      List<Path> mounts, @Nullable String server, @Nullable String diskClass, boolean allowsPlain) {
    ObjectNode request = consent(allowsPlain);
    ArrayNode paths = request.putArray("paths");
    mounts.forEach(path -> paths.add(path.toAbsolutePath().normalize().toString()));
    if (diskClass != null) {
      request.put("diskClass", diskClass);
    }
    return server == null ? request : request.put("server", server);
  }

  /** Refuses a wrong name before a device is erased. */
  public static @Nullable String checkedClass(@Nullable String name) {
    try {
      return name == null ? null : DiskClass.parse(name);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Prints progress while a disk is in a state, and returns the list of disks after it. */
  public JsonNode awaitEnd(String name, String state) {
    AdminClient client = server.get();
    String told = "";
    long progressAt = System.nanoTime();
    while (true) {
      JsonNode answer = client.get(DISKS);
      JsonNode disk = find(answer, name);
      String now = disk.path("state").asText();
      if (disk.isMissingNode() || now.equals("drained")) {
        return answer;
      }
      String advice = ControlCharacters.escapeLine(disk.path("advice").asText());
      if (!now.equals(state)) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "disk %s is %s now%s".formatted(name, now, advice.isEmpty() ? "" : ": " + advice));
      }
      String line =
          "%s: %s of %s left"
              .formatted(
                  state,
                  new ByteSize(disk.path("usedBytes").asLong()),
                  Words.counted(disk.path("volumes").asInt(), "volume"));
      if (disk.path("volumes").asInt() == 0) {
        line = state + ": no copies are left to move";
      }
      if (!line.equals(told) || advice.isEmpty()) {
        progressAt = System.nanoTime();
      }
      if (!line.equals(told)) {
        admin.note(line);
        told = line;
      }
      if (System.nanoTime() - progressAt > TIMEOUT.toNanos()) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            advice + "; the server keeps trying, and 'sandrift disk undrain' stops it");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  public static JsonNode find(JsonNode answer, String name) {
    for (JsonNode disk : answer.path("disks")) {
      if (name.equals(disk.path("server").asText() + ":" + disk.path("name").asText())) {
        return disk;
      }
    }
    return MissingNode.getInstance();
  }

  /** Prints the disks of the server that has got more. */
  public void printAdded(JsonNode answer) {
    print(answer);
    String first = answer.at("/disks/0/server").asText() + ":" + ServerDisks.DATA_DIRECTORY;
    noteOf(find(answer, first)).ifPresent(admin.err()::println);
    admin.err().flush();
  }

  /** Present if a data directory still takes copies beside added disks. */
  public static Optional<String> noteOf(@Nullable JsonNode dataDirectory) {
    return Optional.ofNullable(dataDirectory)
        .filter(disk -> disk.path("state").asText().equals("ok"))
        .map(
            disk ->
                "Note: the data directory takes copies too. If it is on the system disk, run 'sandrift disk drain %s:data-dir'."
                    .formatted(disk.path("server").asText()));
  }

  public void print(JsonNode answer) {
    admin.print(answer, () -> table(answer));
    answer.findValuesAsText("slow").forEach(admin::note);
    answer.path("missing").forEach(absent -> admin.note(absent.path("reason").asText()));
  }

  private static TextTable table(JsonNode answer) {
    TextTable table =
        TextTable.headed(
                "SERVER", "DISK", "SIZE", "USED", "CLASS", "DELAY", "DEVICE", "PATH", "SERIAL",
                "SLOT", "MODEL", "SMART", "STATE")
            .onlyIfWide("PATH", "SERIAL", "SLOT", "MODEL", "SMART");
    for (JsonNode disk : answer.path("disks")) {
      table.row(
          disk.path("server").asText(),
          disk.path("name").asText(),
          size(disk),
          used(disk),
          disk.path("diskClass").asText("-"),
          disk.path("waitMillis").asDouble() > 0 ? disk.path("waitMillis").asText() + "ms" : "-",
          ofDrives(disk, "device") + (disk.at("/drives/0/encrypted").asBoolean() ? "+luks" : ""),
          disk.path("path").asText().isEmpty() ? "-" : disk.path("path").asText(),
          ofDrives(disk, "serial"),
          ofDrives(disk, "slot"),
          ofDrives(disk, "model"),
          disk.has("smartAgeSeconds")
              ? Words.rounded(Duration.ofSeconds(disk.path("smartAgeSeconds").asLong())) + " ago"
              : "unknown",
          state(disk));
    }
    if (answer.path("classes").size() > 1) {
      for (JsonNode sum : answer.path("classes")) {
        table.row(
            "(all)",
            "-",
            size(sum),
            used(sum),
            sum.path("diskClass").asText(),
            "-",
            "-",
            "-",
            "-",
            "-",
            "-",
            "-",
            "-");
      }
    }
    return table;
  }

  private static String ofDrives(JsonNode disk, String field) {
    List<String> values = disk.path("drives").findValuesAsText(field);
    return values.stream().allMatch(String::isEmpty) ? "-" : String.join(",", values);
  }

  private static String state(JsonNode disk) {
    String state = disk.path("full").asBoolean() ? "full" : disk.path("state").asText();
    if (disk.has("failing")) {
      state = state.equals("ok") ? "failing" : state + ", failing";
    }
    String why =
        Stream.of("failing", "worn", "hot", "advice")
            .map(field -> disk.path(field).asText())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "));
    return state
        + (disk.has("slow") ? ", slow" : "")
        + (disk.has("worn") ? ", worn" : "")
        + (disk.has("hot") ? ", hot" : "")
        + (disk.has("plain") && !state.startsWith("drained") ? ", unencrypted" : "")
        + (why.isEmpty() ? "" : ": " + why);
  }

  private static String size(JsonNode space) {
    long capacity = space.path("capacityBytes").asLong();
    return capacity == 0 ? "-" : new ByteSize(capacity).toString();
  }

  private static String used(JsonNode space) {
    long capacity = space.path("capacityBytes").asLong();
    return capacity == 0
        ? "-"
        : Math.round(100.0 * space.path("usedBytes").asLong() / capacity) + "%";
  }
}
