package io.sandrift.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script that lays out the image, with a jlink that prints its first argument and fails. */
@EnabledOnOs(OS.LINUX)
class ImageRuntimeTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "17.0.9, --module-path",
    "22, --add-options=--enable-native-access=ALL-UNNAMED",
    "25.0.1, --add-options=--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
  })
  void theRuntimeGetsTheOptionsThatItsVersionNeeds(String version, String first) throws Exception {
    Path jlink = Files.createDirectory(home.resolve("bin")).resolve("jlink");
    Files.writeString(
        jlink,
        "#!/bin/sh\n[ \"$1\" != --version ] || exec echo " + version + "\necho \"$1\"; exit 1\n");
    assertThat(jlink.toFile().setExecutable(true)).isTrue();

    Process script =
        new ProcessBuilder("bash", "src/image/lay-out", home.toString(), home + "/root").start();

    assertThat(new String(script.getInputStream().readAllBytes(), UTF_8)).isEqualTo(first + "\n");
  }
}
