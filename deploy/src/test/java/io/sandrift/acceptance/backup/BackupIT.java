package io.sandrift.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests backups as administrators make them: of volumes that are closed to all initiators, and
 * through pipes.
 */
@Tag("S11")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class BackupIT {

  private static final int MIB = 1 << 20;
  private static final int SIZE_MIB = 12;

  @TempDir static Path data;
  @TempDir static Path files;
  private static RunningServer server;
  private static Path original;

  @BeforeAll
  static void fillAClosedVolume() throws Exception {
    RunningServer.start(data).close();
    server = RunningServer.startWithSettings(data, "--access-open", "false");
    original = files.resolve("original");
    byte[] content = new byte[SIZE_MIB * MIB];
    new Random(7).nextBytes(content);
    // The image has zeros in between, which must also be written to a pipe.
    Arrays.fill(content, 3 * MIB, 9 * MIB, (byte) 0);
    Files.write(original, content);
    create("db");
    run(null, null, "import", "db", "--from", original.toString());
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void aVolumeComesOutThroughAPipeAndBackIn() throws Exception {
    Path piped = files.resolve("piped");
    String said = run(null, piped, "export", "db", "--to", "-");
    assertThat(Files.mismatch(piped, original)).isEqualTo(-1);
    assertThat(said).as("on standard error").contains("copied of 12MiB (100 %)");
    assertThat(Path.of("-")).doesNotExist();

    create("restored");
    run(piped, null, "import", "restored", "--from", "-");
    Path again = files.resolve("again");
    run(null, again, "export", "restored", "--to", "-");
    assertThat(Files.mismatch(again, original)).isEqualTo(-1);
  }

  @Test
  void aPipeThatBreaksIsAFailure() throws Exception {
    Process export = start(null, ProcessBuilder.Redirect.PIPE, "export", "db", "--to", "-");
    try (InputStream out = export.getInputStream()) {
      assertThat(out.readNBytes(1000)).hasSize(1000);
    }
    assertThat(export.waitFor(90, TimeUnit.SECONDS)).isTrue();
    assertThat(export.exitValue()).isEqualTo(1);
  }

  /** A failed backup leaves an empty file, and a failed program an empty pipe. */
  @ParameterizedTest
  @ValueSource(strings = {"-", "nothing", "directory", "missing"})
  void anInvalidImageLeavesTheVolumeUnchanged(String from) throws Exception {
    Path nothing = Files.write(files.resolve("nothing"), new byte[0]);
    Files.createDirectories(files.resolve("directory"));
    String source = from.equals("-") ? from : files.resolve(from).toString();
    Process process =
        start(
            nothing,
            ProcessBuilder.Redirect.DISCARD,
            "import",
            "db",
            "--from",
            source,
            "--overwrite");
    assertThat(process.waitFor(90, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isEqualTo(1);
    Path after = files.resolve("after-" + from);
    Sandrift.runHere(
        server.admin(),
        0,
        "volume export db --to " + after + " --state-dir " + files.resolve("state"));
    assertThat(Files.mismatch(after, original)).isEqualTo(-1);
  }

  @Test
  void theVolumeStaysClosedToOthersMeanwhile() throws Exception {
    run(null, files.resolve("copy"), "export", "db", "--to", "-");
    Tool.Result stranger = Sandrift.call("client", "info", server.url("db"));
    assertThat(stranger.exitCode()).isEqualTo(5);
    assertThat(stranger.output()).contains("isn't open to");
    Awaitility.await("the log says who was refused what")
        .atMost(Duration.ofSeconds(30))
        .until(
            () ->
                server
                    .output()
                    .matches(
                        "(?s).*login of iqn.2026-11.io.sandrift:client to"
                            + " iqn.2026-11.io.sandrift:db from [^ ]+ failed.*"));
    assertThat(
            Sandrift.call("access", "list", "db", "--admin", server.admin())
                .expectSuccess()
                .output())
        .doesNotContain("Allow")
        .doesNotContain("CHAP");
    assertThat(
            Sandrift.call("audit", "-o", "wide", "--admin", server.admin())
                .expectSuccess()
                .output())
        .contains("Issue a pass to copy a volume (db)")
        .doesNotContain("POST /v1/");
  }

  private static void create(String volume) throws Exception {
    Sandrift.call("volume", "create", volume, "--size", SIZE_MIB + "MiB", "--admin", server.admin())
        .expectSuccess();
  }

  /** Runs {@code sandrift volume ...}, which must succeed, and returns its standard error. */
  private static String run(Path in, Path out, String... arguments) throws Exception {
    Process process =
        start(
            in,
            out == null
                ? ProcessBuilder.Redirect.DISCARD
                : ProcessBuilder.Redirect.to(out.toFile()),
            arguments);
    assertThat(process.waitFor(90, TimeUnit.SECONDS)).isTrue();
    String said = Files.readString(files.resolve("said"));
    assertThat(process.exitValue()).as(said).isZero();
    return said;
  }

  private static Process start(Path in, ProcessBuilder.Redirect out, String... arguments)
      throws IOException {
    List<String> all = new ArrayList<>(List.of("volume"));
    all.addAll(List.of(arguments));
    all.addAll(
        List.of("--admin", server.admin(), "--state-dir", files.resolve("state").toString()));
    return new ProcessBuilder(Sandrift.command(all.toArray(new String[0])))
        .redirectInput(in == null ? Path.of("/dev/null").toFile() : in.toFile())
        .redirectOutput(out)
        .redirectError(files.resolve("said").toFile())
        .start();
  }
}
