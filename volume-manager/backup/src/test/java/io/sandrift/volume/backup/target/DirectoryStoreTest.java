package io.sandrift.volume.backup.target;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest {

  @TempDir private Path root;

  @Test
  void onlyTheServersUserCanReadWhatItStores() throws IOException {
    new DirectoryStore(root).put("top/piece", new byte[1]);

    assertThat(Files.getPosixFilePermissions(root.resolve("top")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    assertThat(Files.getPosixFilePermissions(root.resolve("top/piece")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aListingHasEachNameOnceInPartsOfSeveralDirectories() {
    DirectoryStore store = new DirectoryStore(root, 3);
    Stream.of("top/a/1", "top/b/1", "top/b/2", "top/c/1", "top/d/1", "top/file", "other/a/1")
        .forEach(name -> store.put(name, new byte[1]));

    ObjectStore.Listing first = store.list("top/", "");
    ObjectStore.Listing last = store.list("top/", first.next());

    assertThat(first.names()).containsExactly("top/file", "top/a/1", "top/b/1", "top/b/2");
    assertThat(last).isEqualTo(new ObjectStore.Listing(List.of("top/c/1", "top/d/1"), ""));
  }
}
