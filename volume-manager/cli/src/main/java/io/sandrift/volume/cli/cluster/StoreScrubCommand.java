package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.listed;
import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.RateConverter;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
    JsonNode first = onlyShows ? fetchStatus(client) : begin(client);
    JsonNode scrub = onlyShows || isImpatient ? first : awaitEnd(client, first);
    admin.print(scrub, () -> servers(scrub));
    if (admin.isTable()) {
      admin.section(damage(scrub));
      admin.section(differences(scrub));
    }
    requireAllAnswers(first, scrub);
    if (!isImpatient
        && scrub.findValues("damagedBlocks").stream().anyMatch(count -> count.asLong() > 0)) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "no other copy could repair these blocks; check the disk, and write them anew or restore them from a backup");
    }
    if (!isImpatient) {
      requireEqualCopies(scrub);
    }
  }

  private void requireEqualCopies(JsonNode scrub) {
    if (sum(scrub, "unrepairedBytes") > 0) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "some copies still differ; check these data, then write them anew or add --keep-primary");
    }
    if (sum(scrub, "skippedPartitions") > 0 && !onlyShows) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "some copies couldn't be compared; scrub again when all their servers answer and run this version");
    }
  }

  private static long sum(JsonNode scrub, String field) {
    return scrub.findValues(field).stream().mapToLong(JsonNode::asLong).sum();
  }

  private JsonNode begin(AdminClient client) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("server", server);
    if (keepsPrimary) {
      body.put("keepPrimary", true);
    }
    return client.post(PATH, rate == null ? body : body.put("bytesPerSecond", rate.bytes()));
  }

  private JsonNode fetchStatus(AdminClient client) {
    return client.get(server.isEmpty() ? PATH : PATH + "?server=" + ApiPaths.encoded(server));
  }

  private JsonNode awaitEnd(AdminClient client, JsonNode first) {
    String told = "";
    for (JsonNode scrub = first; ; scrub = fetchStatus(client)) {
      StringJoiner busy = new StringJoiner(", ");
      for (JsonNode each : scrub.path("servers")) {
        if (!each.path("state").asText().equals("idle")) {
          busy.add(each.path("server").asText() + ": " + state(each));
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

  private static void requireAllAnswers(JsonNode first, JsonNode last) {
    Set<String> reasons = new LinkedHashSet<>(first.path("missing").findValuesAsText("reason"));
    reasons.addAll(last.path("missing").findValuesAsText("reason"));
    for (String began : first.findValuesAsText("server")) {
      if (!last.findValuesAsText("server").contains(began)) {
        reasons.add("server " + began + " has stopped; its scrub continues when it is back");
      }
    }
    if (!reasons.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILURE, ControlCharacters.escapeLine(String.join("; ", reasons)));
    }
  }

  private static String state(JsonNode server) {
    String state = server.path("state").asText();
    long percent =
        100 * server.path("doneBytes").asLong() / Math.max(1, server.path("totalBytes").asLong());
    return state.equals("running") ? state + " (" + percent + " %)" : state;
  }

  private static TextTable servers(JsonNode scrub) {
    TextTable table =
        TextTable.headed(
            "SERVER", "STATE", "SIZE", "FOUND", "STILL DAMAGED", "LAST COMPLETE", "DIFFERED");
    for (JsonNode server : scrub.path("servers")) {
      table.row(
          server.path("server").asText(),
          state(server),
          size(server, "totalBytes"),
          server.path("foundBlocks").asText(),
          server.path("damagedBlocks").asText(),
          server.path("lastEnded").asText("never"),
          new ByteSize(server.at("/comparison/differingBytes").asLong()).toString());
    }
    return table;
  }

  private static TextTable damage(JsonNode scrub) {
    TextTable table = TextTable.headed("SERVER", "OFFSET", "LENGTH", "DAMAGED IN");
    for (JsonNode server : scrub.path("servers")) {
      for (JsonNode range : server.path("damage")) {
        table.row(
            server.path("server").asText(),
            range.path("offset").asText(),
            range.path("length").asText(),
            listed(range.path("names")));
      }
    }
    return table;
  }

  private static TextTable differences(JsonNode scrub) {
    TextTable table = TextTable.headed("COPY AT", "OFFSET", "LENGTH", "REPAIRED", "DIFFERED IN");
    Set<JsonNode> ranges = new LinkedHashSet<>();
    scrub.path("servers").forEach(server -> server.at("/comparison/ranges").forEach(ranges::add));
    for (JsonNode range : ranges) {
      table.row(
          range.path("copyAt").asText(),
          range.path("offset").asText(),
          range.path("length").asText(),
          range.path("repaired").asBoolean() ? "yes" : "no",
          listed(range.path("names")));
    }
    return table;
  }
}
