package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code sandrift demo --two-sites}, which verifies its data itself. */
@Tag("long")
class TwoSitesDemoIT {

  private static final Duration DEADLINE = Duration.ofMinutes(8);

  @Test
  @Timeout(540)
  void theSceneFailsOverAndBackWithoutAWrongBlock(@TempDir Path data) throws Exception {
    List<String> command =
        Sandrift.command(
            "demo",
            "--two-sites",
            "--exit",
            "--portal=127.0.0.1:0",
            "--admin=127.0.0.1:0",
            "--data-dir=" + data);

    assertThat(Tool.run(DEADLINE, command.toArray(String[]::new)).expectSuccess().output())
        .containsSubsequence(
            "west# sandrift mirror pair east --as west",
            "East is killed (kill -9)",
            "db and log fit together",
            "East has fetched only the changes",
            "A host at east finds all",
            "0 wrong blocks");
  }

  @Test
  @Tag("D8")
  @Timeout(540)
  void aSiteThatIsKilledByItsPrintedPidReturns(@TempDir Path data) throws Exception {
    Path output = data.resolve("output");
    Process demo =
        new ProcessBuilder(
                Sandrift.command(
                    "demo",
                    "--two-sites",
                    "--restart-after=1",
                    "--portal=127.0.0.1:0",
                    "--admin=127.0.0.1:0",
                    "--data-dir=" + data.resolve("demo")))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      long pid = Long.parseLong(awaitPrinted(output, "kill -9 (\\d+)\\n"));
      demo.descendants()
          .filter(site -> site.pid() == pid)
          .findAny()
          .orElseThrow()
          .destroyForcibly();

      String admin = awaitPrinted(output, "east is back\\n +east +pid \\d+ .*http://([^/]+)/");

      assertThat(Sandrift.run("mirror", "status", "--admin", admin).output()).contains("shop");
    } finally {
      demo.destroy();
      demo.waitFor();
    }
  }

  private static String awaitPrinted(Path output, String pattern) {
    return await()
        .atMost(DEADLINE)
        .until(
            () -> Pattern.compile(pattern).matcher(Files.readString(output)).results().findFirst(),
            Optional::isPresent)
        .orElseThrow()
        .group(1);
  }
}
