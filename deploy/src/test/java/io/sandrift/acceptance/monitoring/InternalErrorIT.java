package io.sandrift.acceptance.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Metrics;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.task.Worker;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an administrator sees of a bug in a background task. */
@Tag("S11")
@Tag("gate")
class InternalErrorIT {
  @TempDir Path directory;

  @Test
  @ExpectedFault("planted bug")
  void aBugInABackgroundTaskShowsInTheStatusTheMetricsAndTheSupportBundle() throws Exception {
    try (RestartableNode server =
            RestartableNode.startAlone(directory.resolve("data"), new SettingsReader());
        Worker worker = new Worker("planted")) {
      worker.execute(
          () -> {
            throw new IllegalStateException("planted bug");
          });

      server.eventually(
          "cluster status",
          "server one has had 1 internal error.*sandrift support-bundle.*"
              + "A task on thread planted failed with IllegalStateException");
      assertThat(Metrics.sum(server.admin, "sandrift_internal_errors_total")).isOne();
      Path bundle = directory.resolve("bundle.zip");
      server.run("support-bundle " + bundle);
      try (ZipFile zip = new ZipFile(bundle.toFile())) {
        ZipEntry entry =
            zip.stream()
                .filter(each -> each.getName().endsWith("servers/one/internal-errors.txt"))
                .findAny()
                .orElseThrow();
        byte[] errors = zip.getInputStream(entry).readAllBytes();
        assertThat(new String(errors, UTF_8)).contains("planted bug", "InternalErrorIT.lambda");
      }
    }
  }
}
