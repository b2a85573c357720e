package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The threads that all disks share ask each store for its volumes. */
@Tag("S12")
class HungFileSystemTest {
  private static final String ASKER = "asks-for-space";

  @TempDir private Path directory;
  private final CompletableFuture<Boolean> asked = new CompletableFuture<>();
  private final CompletableFuture<Boolean> answers = new CompletableFuture<>();

  @Test
  void aStoreListsItsVolumesWhileTheQuestionForFreeSpaceHangs() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, new StoreOptions(0, 0, 2), files())) {
      try {
        new Thread(new FutureTask<>(store::usage), ASKER).start();
        asked.get(1, TimeUnit.MINUTES);

        assertThat(CompletableFuture.supplyAsync(store::volumes))
            .succeedsWithin(Duration.ofSeconds(20));
      } finally {
        answers.complete(true);
      }
    }
  }

  private FileLayer files() {
    FileLayer real = new SystemFiles();
    return (FileLayer)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {FileLayer.class},
            (proxy, method, arguments) -> {
              if (Thread.currentThread().getName().equals(ASKER)) {
                asked.complete(true);
                answers.join();
              }
              return method.invoke(real, arguments);
            });
  }
}
