package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
@Tag("long")
class FaultyDiskTest {

  @TempDir Path directory;

  /** The write log is opened that way, and rightly takes any other bytes for damage. */
  @Test
  void aPowerCutRestoresTheOldBytesOfAFileThatWasOpenedOnlyForWriting() throws Exception {
    Program.PYTHON.require();
    Path data = directory.resolve("data");
    FaultyDisk disk = new FaultyDisk(FaultyDisk.compile(directory), data);
    Path file = Files.writeString(data.resolve("file"), "old");
    disk.cacheWrites();
    List<String> command = new ArrayList<>(List.of("env"));
    disk.environment().forEach((name, value) -> command.add(name + "=" + value));
    String write = "import os, sys; os.pwrite(os.open(sys.argv[1], os.O_WRONLY), b'new', 0)";
    command.addAll(List.of("python3", "-c", write, file.toString()));
    Tool.run(Duration.ofMinutes(1), command.toArray(String[]::new)).expectSuccess();
    assertThat(file).hasContent("new");

    disk.revertUnsynced(1, new Random(0));

    assertThat(file).hasContent("old");
  }
}
