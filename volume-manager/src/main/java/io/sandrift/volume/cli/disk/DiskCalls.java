package io.sandrift.volume.cli.disk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Visible;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** What the disk commands share: calling the API, waiting, and printing. */
final class DiskCalls {
  static final String DISKS = "/v1/disks";
  private static final Duration LOOK = Duration.ofMillis(500);

  /** A move that has failed is tried again, so only a lasting problem ends the wait. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private final AdminMixin admin;

  DiskCalls(AdminMixin admin) {
    this.admin = admin;
  }

  JsonNode change(String disk, String action, JsonNode body) {
    String[] parts = disk.split(":", -1);
    if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "'" + disk + "' is no disk; write SERVER:DISK, such as c:d2");
    }
    return admin
        .connect()
        .post(
            DISKS
                + "/"
                + ApiPaths.encoded(parts[0])
                + "/"
                + ApiPaths.encoded(parts[1])
                + "/"
                + action,
            body);
  }

  /** Prints progress while a disk is in a state, and returns the list of disks after it. */
  JsonNode awaitEnd(String name, String state) {
    AdminClient client = admin.connect();
    String told = "";
    long progressAt = System.nanoTime();
    while (true) {
      JsonNode answer = client.get(DISKS);
      JsonNode disk = find(answer, name);
      String now = disk.path("state").asText();
      if (disk.isMissingNode() || now.equals("drained")) {
        return answer;
      }
      String advice = Visible.line(disk.path("advice").asText());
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
      if (!line.equals(told) || advice.isEmpty()) {
        progressAt = System.nanoTime();
      }
      if (!line.equals(told)) {
        admin.err().println(line);
        admin.err().flush();
        told = line;
      }
      if (System.nanoTime() - progressAt > PATIENCE.toNanos()) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            advice + "; the server keeps trying, and 'sandrift disk undrain' stops it");
      }
      LockSupport.parkNanos(LOOK.toNanos());
    }
  }

  private static JsonNode find(JsonNode answer, String name) {
    for (JsonNode disk : answer.path("disks")) {
      if (name.equals(disk.path("server").asText() + ":" + disk.path("name").asText())) {
        return disk;
      }
    }
    return MissingNode.getInstance();
  }

  void print(JsonNode answer) {
    admin.print(answer, () -> table(answer));
    answer.findValuesAsText("slow").forEach(why -> admin.err().println(Visible.line(why)));
    answer
        .path("missing")
        .forEach(server -> admin.err().println(Visible.line(server.path("reason").asText())));
    admin.err().flush();
  }

  private static TextTable table(JsonNode answer) {
    TextTable table =
        TextTable.headed("SERVER", "DISK", "SIZE", "USED", "CLASS", "DELAY", "PATH", "STATE");
    for (JsonNode disk : answer.path("disks")) {
      String advice = disk.path("advice").asText();
      table.row(
          disk.path("server").asText(),
          disk.path("name").asText(),
          size(disk),
          used(disk),
          disk.path("diskClass").asText("-"),
          disk.path("waitMillis").asDouble() > 0 ? disk.path("waitMillis").asText() + "ms" : "-",
          disk.path("path").asText().isEmpty() ? "-" : disk.path("path").asText(),
          disk.path("state").asText()
              + (disk.has("slow") ? ", slow" : "")
              + (advice.isEmpty() ? "" : ": " + advice));
    }
    if (answer.path("classes").size() > 1) {
      for (JsonNode sum : answer.path("classes")) {
        table.row(
            "(all)", "-", size(sum), used(sum), sum.path("diskClass").asText(), "-", "-", "-");
      }
    }
    return table;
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
