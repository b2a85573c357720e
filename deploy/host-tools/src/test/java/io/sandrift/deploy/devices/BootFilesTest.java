package io.sandrift.deploy.devices;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BootFilesTest {
  @ParameterizedTest
  @CsvSource({
    "'', 1",
    "d1, 1",
    "d1/sandrift, 1",
    "d1/sandrift d1/before-reset-1, 1",
    "d1/before-reset-1, 0"
  })
  void aKeyIsLeftOutOnlyIfItsDiskShowsAReset(String directories, int keys, @TempDir Path system)
      throws IOException {
    BootFiles files = new BootFiles(system, system.resolve("srv"));
    FormattedDisk disk = new FormattedDisk(files.mountOf(1), new UUID(0, 1).toString(), true);
    Files.createDirectories(files.directory());
    files.saveKey(disk, "key");
    files.add(disk);
    for (String directory : directories.split(" ", -1)) {
      Files.createDirectories(files.root().resolve(directory));
    }

    assertThat(files.keys()).hasSize(keys);
  }
}
