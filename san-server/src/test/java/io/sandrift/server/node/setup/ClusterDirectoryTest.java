package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterDirectoryTest {

  @TempDir Path path;

  @Test
  void erasingLeavesOtherFilesAlone() throws Exception {
    ClusterDirectory directory = new ClusterDirectory(path);
    for (Path file :
        List.of(
            directory.authority(),
            directory.certificate(),
            directory.adminToken(),
            directory.zookeeperPassword(),
            directory.clusterSecret(),
            Files.createDirectory(directory.zookeeper()).resolve("zoo.cfg"),
            path.resolve("notes"))) {
      directory.write(file, "text");
    }

    directory.erase();

    assertThat(path.toFile().list()).containsExactly("notes");
  }

  @Test
  void aDirectoryWithAnotherPurposeIsRecognised() throws Exception {
    Files.createFile(path.resolve("command.lock"));
    assertThat(new ClusterDirectory(path).foreignFile()).isEmpty();

    Files.createFile(path.resolve("server.json"));
    assertThat(new ClusterDirectory(path).foreignFile()).contains("server.json");
  }
}
