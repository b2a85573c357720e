package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.RateConverter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options {@code --rate} and {@code --no-wait} of the commands that start a backup, restore or
 * verification job. Also starts the job, and shows its progress.
 */
final class JobOptions {

  @Option(
      names = "--rate",
      paramLabel = "RATE",
      converter = RateConverter.class,
      description = "Rate limit, such as 50MiB/s. Jobs also slow down when they delay hosts' I/O.")
  private @Nullable ByteSize rate;

  @Option(
      names = "--no-wait",
      description = "Return at once; 'sandrift backup status' shows the job.")
  private boolean isDetached;

  private ObjectNode withRate(ObjectNode body) {
    return rate == null ? body : body.put("bytesPerSecond", rate.bytes());
  }

  void run(BulkRestore restores, ObjectNode options) {
    restores.begin(withRate(options));
    if (!isDetached) {
      restores.await();
    }
  }

  void run(BackupMixin shared, String path, ObjectNode body) {
    AdminClient server = shared.connect();
    JsonNode job = server.withTimeout(BackupMixin.READ_TIMEOUT).post(path, withRate(body));
    JsonNode from = job.path("from");
    if (from.isObject()) {
      shared.note(
          "Taking backup %s of '%s'%s, made %s."
              .formatted(
                  from.path("id").asText(),
                  from.path("volume").asText(),
                  from.has("renamedTo")
                      ? " (renamed to '" + from.path("renamedTo").asText() + "')"
                      : "",
                  BackupReportCommands.age(from.path("taken"))));
    }
    if (job.has("before")) {
      shared
          .err()
          .printf(
              "The state before is kept; 'sandrift snapshot rollback %s' returns to it.%n",
              job.path("before").asText())
          .flush();
    }
    job.path("warnings").forEach(warning -> shared.warn(warning.asText()));
    if (isDetached) {
      shared.printResult(job, "Began " + job.path("id").asText() + ".");
    } else {
      ObjectNode done = (ObjectNode) watch(shared, server, job);
      printDone(shared, job.has("before") ? done.set("before", job.path("before")) : done);
    }
  }

  static JsonNode watch(BackupMixin shared, AdminClient server, JsonNode job) {
    return new OperationWatch(server, shared.err())
        .untilDone(job.at("/links/self").asText())
        .json();
  }

  static void printDone(BackupMixin shared, JsonNode job) {
    shared.printResult(
        job,
        job.has("backup") ? "Backup " + job.path("backup").asText() + " is complete." : "Done.");
  }
}
