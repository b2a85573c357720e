package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartWatchTest {
  @ParameterizedTest
  @CsvSource({"modules,Java was replaced", "server.jar,files were replaced"})
  void aReplacedFileOfTheSameSizeAndTimeIsNoticed(String name, String words, @TempDir Path home)
      throws IOException {
    Path file = Files.writeString(Files.createDirectory(home.resolve("lib")).resolve(name), "old");
    RestartWatch watch = new RestartWatch(home, home.resolve("lib/server.jar").toString());
    assertThat(watch.finding(new ServerId("a"), false)).isEmpty();

    Path update = Files.writeString(home.resolve("update"), "new");
    Files.setLastModifiedTime(update, Files.getLastModifiedTime(file));
    Files.move(update, file, StandardCopyOption.REPLACE_EXISTING);

    assertThat(watch.finding(new ServerId("a"), false)).get().asString().contains(words);
  }
}
