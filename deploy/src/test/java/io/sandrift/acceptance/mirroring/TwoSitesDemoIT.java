package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests one run of {@code sandrift demo --two-sites}, which verifies its data itself. */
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
            "west# sandrift mirror pair east TOKEN --as west",
            "East is killed (kill -9)",
            "db and log fit together",
            "East has fetched only the changes",
            "A host at east finds all",
            "0 wrong blocks");
  }
}
