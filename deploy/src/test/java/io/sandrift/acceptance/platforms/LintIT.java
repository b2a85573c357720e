package io.sandrift.acceptance.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the deployment and monitoring files with the tools that they are written for. */
@Tag("long")
class LintIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern SHELL = Pattern.compile("#!.*\\b(ba)?sh\\b");
  private static final Path OBSERVABILITY = Path.of("observability");

  @Test
  void promtoolAcceptsTheAlertRulesAndTheirTestsHold() throws Exception {
    Program.PROMETHEUS.require();
    promtool("check", "rules", "alerts.yaml");
    promtool("test", "rules", "alerts-test.yaml");
  }

  @Test
  void promtoolAcceptsHowPrometheusIsConfigured() throws Exception {
    Program.PROMETHEUS.require();
    promtool("check", "config", "--syntax-only", "prometheus.yaml");
  }

  /** Runs promtool; the last argument is a file. */
  private static void promtool(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(words));
    command.add(0, "promtool");
    command.set(command.size() - 1, OBSERVABILITY.resolve(words[words.length - 1]).toString());
    Tool.run(TIMEOUT, command.toArray(new String[0])).expectSuccess();
  }

  @Test
  void shellcheckFindsNothingInTheScripts() throws Exception {
    Program.SHELLCHECK.require();
    List<String> shipped = new ArrayList<>(List.of("shellcheck"));
    // The parts in bench/lib are checked within the scripts that source them.
    List<String> bench = new ArrayList<>(List.of("shellcheck", "-xa", "-P..", "-Swarning"));
    try (Stream<Path> entries = Files.list(Path.of(""))) {
      for (Path entry : entries.filter(each -> !each.endsWith("target")).toList()) {
        (entry.endsWith("bench") ? bench : shipped).addAll(shellScripts(entry));
      }
    }

    assertThat(shipped).contains("bin/sandrift");
    Tool.run(TIMEOUT, shipped.toArray(String[]::new)).expectSuccess();
    Tool.run(TIMEOUT, bench.toArray(String[]::new)).expectSuccess();
  }

  private static List<String> shellScripts(Path directory) throws IOException {
    List<String> scripts = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (SHELL.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).lookingAt()) {
          scripts.add(file.toString());
        }
      }
    }
    return scripts;
  }

  @Test
  void kubectlPutsTheManifestsTogether() throws Exception {
    Program.KUBECTL.require();
    Tool.run(TIMEOUT, "kubectl", "kustomize", "kubernetes").expectSuccess();
  }

  @Test
  void composeReadsItsFile() throws Exception {
    Program.COMPOSE.require();
    Tool.run(TIMEOUT, "docker-compose", "-f", "compose/compose.yaml", "config", "-q")
        .expectSuccess();
  }
}
