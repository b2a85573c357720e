package io.sandrift.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class CatalogFileTest {
  private static final ClusterIdentity IDENTITY = new ClusterIdentity(new UUID(1, 2), 1, 0);

  @TempDir private Path directory;
  private Path path;
  private CatalogFile file;

  @BeforeEach
  void writeACopy() throws IOException {
    path = directory.resolve("catalog.v1");
    file = new CatalogFile(path);
    file.write(change(1, "/first"));
  }

  @Test
  void changesAddAndRemoveZnodes() throws IOException {
    file.add(change(2, "/second", "/first"));

    assertThat(file.read().znodes()).containsOnlyKeys("/second");
    assertThat(file.read().zxid()).isEqualTo(2);
  }

  @Test
  void aTornLastChangeIsLeftOut() throws IOException {
    long whole = Files.size(path);
    file.add(change(2, "/second"));
    byte[] bytes = Files.readAllBytes(path);

    for (int length = (int) whole; length < bytes.length; length++) {
      Files.write(path, Arrays.copyOf(bytes, length));
      assertThat(file.read().znodes()).containsOnlyKeys("/first");
    }
  }

  @Test
  void damageBeforeTheLastChangeNeverPassesForAnOlderCopy() throws IOException {
    file.add(change(2, "/second"));
    long beforeLast = Files.size(path);
    file.add(change(3, "/third"));
    byte[] bytes = Files.readAllBytes(path);

    for (int at = 0; at < beforeLast; at++) {
      bytes[at] ^= 1;
      Files.write(path, bytes);
      assertThat(file.read()).isEqualTo(SavedCatalog.NONE);
      bytes[at] ^= 1;
    }
  }

  @Test
  void theFileStaysSmallOverManyChanges() throws IOException {
    SavedZnode large = new SavedZnode("/large", new byte[50_000], 0, 0);
    for (int zxid = 2; zxid < 60; zxid++) {
      file.add(
          new SavedCatalog(
              IDENTITY, zxid, 0, Map.of(), new TreeMap<>(Map.of(large.path(), large)), List.of()));
    }

    assertThat(Files.size(path)).isLessThan(500_000);
    assertThat(file.read().znodes()).containsOnlyKeys("/first", "/large");
  }

  @Test
  void onlyTheOwnerCanReadTheFile() throws IOException {
    assertThat(Files.getPosixFilePermissions(path))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aTornCounterFallsBackToTheStateBefore() throws IOException {
    Path counter = directory.resolve("counter.v1");
    CounterFile.State sent = new CounterFile.State(IDENTITY, 4, 5);
    CounterFile written = new CounterFile(counter);
    written.write(sent, true);
    written.write(new CounterFile.State(IDENTITY, 5, 5), false);
    byte[] bytes = Files.readAllBytes(counter);
    bytes[4096 + 50] ^= 1;
    Files.write(counter, bytes);

    assertThat(new CounterFile(counter).state()).isEqualTo(sent);
  }

  private static SavedCatalog change(long zxid, String added, String... removed) {
    return new SavedCatalog(
        IDENTITY,
        zxid,
        0,
        Map.of(),
        new TreeMap<>(Map.of(added, new SavedZnode(added, new byte[] {7}, zxid, 0))),
        List.of(removed));
  }
}
