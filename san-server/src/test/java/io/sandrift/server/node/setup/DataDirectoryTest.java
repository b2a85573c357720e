package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {

  @TempDir Path parent;

  @Test
  void theFirstStartGivesTheServerAnIdThatItKeeps() throws Exception {
    String id;
    try (DataDirectory first = open(parent.resolve("a/b"), "")) {
      id = first.serverId().value();
    }
    try (DataDirectory again = open(parent.resolve("a/b"), "")) {
      assertThat(again.serverId().value()).isEqualTo(id).startsWith("server-");
    }
  }

  @Test
  void aWantedIdIsKept() throws Exception {
    open(parent, "alpha").close();
    try (DataDirectory again = open(parent, "")) {
      assertThat(again.serverId().value()).isEqualTo("alpha");
    }
  }

  @Test
  void theDirectoryOfAnotherServerIsRefused() throws Exception {
    open(parent, "alpha").close();
    assertThatThrownBy(() -> open(parent, "beta"))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("belongs to server 'alpha'");
  }

  @Test
  void aDirectoryInUseIsRefusedAndItsHolderNamed() throws Exception {
    try (DataDirectory held = open(parent, "")) {
      assertThat(held.store().getParent()).isEqualTo(parent);
      assertThatThrownBy(() -> open(parent, ""))
          .isInstanceOf(SetupException.class)
          .hasMessageContaining("process " + ProcessHandle.current().pid());
    }
  }

  @Test
  void dataDirectoryIsMadePrivateEvenIfItWasOpen() throws Exception {
    Path store = Files.createDirectory(parent.resolve("store"));
    Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (DataDirectory held = open(parent, "")) {
      assertThat(Files.getPosixFilePermissions(held.store()))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
  }

  @Test
  void aDirectoryThatWasGivenBackCanBeTakenAgain() throws Exception {
    DataDirectory directory = open(parent, "");
    directory.close();
    directory.close();
    open(parent, "").close();
  }

  @Test
  void aFileInThePlaceOfTheDirectoryIsRefused() throws Exception {
    Path file = Files.createFile(parent.resolve("file"));
    assertThatThrownBy(() -> open(file, ""))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("choose another data-dir");
  }

  @Test
  void aFullDiskIsNamedBeforeAnythingStumblesOverIt() throws Exception {
    assertThatThrownBy(() -> DataDirectory.requireFree(parent, 100 << 10))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("the disk of data directory " + parent + " is full")
        .hasMessageContaining("100 KiB are free");
    DataDirectory.requireFree(parent, 8 << 20);
  }

  @Test
  void aDamagedIdentityIsRefusedAndTheDirectoryGivenBack() throws Exception {
    Files.writeString(parent.resolve("server.json"), "{\"format\":1,");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> open(parent, ""))
          .isInstanceOf(SetupException.class)
          .hasMessageContaining("server.json")
          .hasMessageContaining("backup");
    }
  }

  /** A new one would leave what the store holds without an owner. */
  @Test
  void aStoreThatHasLostItsServersIdentityGetsNoNewOne() throws Exception {
    open(parent, "alpha").close();
    Files.createFile(parent.resolve("store/store.json"));
    Files.delete(parent.resolve("server.json"));
    assertThatThrownBy(() -> open(parent, "alpha"))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("server.json is missing");
    assertThat(parent.resolve("server.json")).doesNotExist();
  }

  @Test
  void anIdentityOfANewerVersionIsRefused() throws Exception {
    Files.writeString(parent.resolve("server.json"), "{\"format\":3}");
    assertThatThrownBy(() -> open(parent, "")).hasMessageContaining("newer version");
  }

  private static DataDirectory open(Path directory, String wantedId) throws SetupException {
    return DataDirectory.open(directory, wantedId, UUID.randomUUID());
  }
}
