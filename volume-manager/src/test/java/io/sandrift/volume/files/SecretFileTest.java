package io.sandrift.volume.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretFileTest {

  @TempDir Path directory;

  @Test
  void aPodsGroupMayReadItsSecret() throws IOException {
    assertThat(SecretFile.token(linkInto("..data", "r--r-----"))).isEqualTo("secret");
  }

  @ParameterizedTest
  @CsvSource({"data, r--r-----", "..data, r--r--r--"})
  void nobodyElseMay(String folder, String mode) throws IOException {
    Path link = linkInto(folder, mode);

    assertThatThrownBy(() -> SecretFile.token(link)).hasMessageContaining("others can read");
  }

  private Path linkInto(String folder, String mode) throws IOException {
    Path file = Files.createDirectory(directory.resolve(folder)).resolve("token");
    Files.setPosixFilePermissions(
        Files.writeString(file, "secret"), PosixFilePermissions.fromString(mode));
    return Files.createSymbolicLink(directory.resolve("token"), directory.relativize(file));
  }
}
