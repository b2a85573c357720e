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

/** The start script, with a Java that only prints its arguments and environment. */
@EnabledOnOs(OS.LINUX)
class LauncherTest {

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

  private List<String> heapOptions(String variable, String value) throws Exception {
    return launch(variable, value).stream().filter(option -> option.startsWith("-Xmx")).toList();
  }

  private void install(String program, String script) throws IOException {
    Path file = Files.createDirectories(home.resolve("bin")).resolve(program);
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private List<String> launch(String variable, String value) throws Exception {
    install("java", "printf '%s\\n' \"$@\"; env");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"17\"\n");
    ProcessBuilder launcher = new ProcessBuilder("bash", "src/dist/bin/sandrift", "server");
    launcher.environment().keySet().retainAll(List.of("PATH"));
    launcher.environment().merge("PATH", home + "/bin", (path, own) -> own + ":" + path);
    launcher
        .environment()
        .putAll(
            Map.of("JAVA_HOME", home.toString(), "SANDRIFT_LIB", home.toString(), variable, value));
    Process process = launcher.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }
}
