package io.sandrift.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The start script, with a Java that only prints its arguments and environment. */
@EnabledOnOs(OS.LINUX)
class LauncherTest {

  private static final String PRINTS_ARGUMENTS = "printf '%s\\n' \"$@\"; env";

  @TempDir Path home;

  /** Java may not see the limit of a parent control group, so its figure is only an upper bound. */
  @Test
  void aServerGetsAtMostAnEighthOfTheMemoryAndAtLeastOneGibibyte() throws Exception {
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();

    List<String> heaps = heapOptions("SANDRIFT_JAVA_OPTS", "");

    assertThat(heaps).hasSize(1);
    assertThat(Long.parseLong(heaps.get(0).replaceAll("^-Xmx|m$", "")))
        .isBetween(1024L, Math.max(1024, (memory / 8) >> 20));
  }

  @ParameterizedTest
  @CsvSource({"SANDRIFT_JAVA_OPTS, -XX:MaxRAMPercentage=50", "JAVA_TOOL_OPTIONS, -Xmx3g"})
  void anAdministratorsHeapIsNotOverridden(String variable, String option) throws Exception {
    assertThat(heapOptions(variable, option)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"LANG", "LC_ALL", "LC_MESSAGES", "LC_NUMERIC", "LC_CTYPE"})
  void javaGetsNoLanguageButKnowsAllFileNames(String variable) throws Exception {
    assertThat(launch(variable, "de_DE.UTF-8"))
        .filteredOn(line -> line.matches("(LANG|LC_\\w+)=.*"))
        .containsExactlyInAnyOrder("LANG=C", "LC_CTYPE=C.UTF-8");
  }

  @Test
  void anOlderEncodingOfFileNamesIsKept() throws Exception {
    install("locale", "echo ISO-8859-1");

    assertThat(launch("LANG", "de_DE")).contains("LANG=C", "LC_CTYPE=de_DE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster join sandrift1-a hunter2 --yes",
        "host attach sdh1_hunter2",
        "mirror pair east sdp1_hunter2 --as west",
        "volume import db --from=iscsi://ann%hunter2@san/target/0",
        "notify add chat --webhook https://chat.example.com/hunter2"
      })
  void aSecretIsNotAmongJavasArguments(String command) throws Exception {
    assertThat(run(PRINTS_ARGUMENTS, Map.of(), command.split(" ")))
        .noneMatch(line -> line.contains("hunter2"));
  }

  @Test
  void hiddenArgumentsArriveUnchanged() throws Exception {
    String[] words = {"host", "attach", "sdh1_a\r\nb", "", "#c 'd' \"e\" \\n & $f *"};
    Path copy = home.resolve("arguments");
    run("for last; do :; done; cat \"${last#@}\" >" + copy, Map.of(), words);

    CommandLine parser = new CommandLine(CommandSpec.create()).setUnmatchedArgumentsAllowed(true);
    assertThat(parser.parseArgs("host", "attach", "@" + copy).expandedArgs())
        .containsExactly(words);
  }

  private List<String> heapOptions(String variable, String value) throws Exception {
    return launch(variable, value).stream().filter(option -> option.startsWith("-Xmx")).toList();
  }

  private void install(String program, String script) throws IOException {
    Path file = Files.createDirectories(home.resolve("bin")).resolve(program);
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private List<String> launch(String variable, String value) throws Exception {
    return run(PRINTS_ARGUMENTS, Map.of(variable, value), "server");
  }

  private List<String> run(String java, Map<String, String> variables, String... arguments)
      throws Exception {
    install("java", java);
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"17\"\n");
    ProcessBuilder launcher = new ProcessBuilder("bash", "src/dist/bin/sandrift");
    launcher.command().addAll(List.of(arguments));
    launcher.environment().keySet().retainAll(List.of("PATH"));
    launcher.environment().merge("PATH", home + "/bin", (path, own) -> own + ":" + path);
    launcher
        .environment()
        .putAll(Map.of("JAVA_HOME", home.toString(), "SANDRIFT_LIB", home.toString()));
    launcher.environment().putAll(variables);
    Process process = launcher.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }
}
