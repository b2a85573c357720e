package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.VolatileFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a start knows of the run before it. */
@Tag("S11")
class RunRecordTest {
  private final VolatileFiles files = new VolatileFiles();

  @TempDir Path directory;

  @Test
  void aKillKeepsAllWrites() throws IOException {
    record().noteRunning();

    assertThat(record().hasKeptAllWrites(false)).isTrue();
  }

  @Test
  void aPowerCutDoesNot() throws IOException {
    record().noteRunning();
    files.cutPower(new Random(1));

    assertThat(record().hasKeptAllWrites(false)).isFalse();
  }

  @Test
  void aFailedSyncCountsAsALoss() throws IOException {
    record().noteFailedSync();

    assertThat(record().hasKeptAllWrites(false)).isFalse();
  }

  @Test
  void aFailedSyncThatTheLastRunCouldNotRecordCountsAsALossAtEachLaterStart() throws IOException {
    record().noteRunning();
    files.setSyncFails(true);
    try (FileLayer.ExtentFile extents = files.open(directory.resolve("extents-1024k-0"))) {
      assertThatIOException().isThrownBy(extents::sync);
    }

    assertThat(record().hasKeptAllWrites(false)).isFalse();
    assertThat(record().hasKeptAllWrites(false)).isFalse();
  }

  @Test
  void aStoreThatWasClosedLosesNothingWithThePower() throws StoreException {
    ExtentStore.open(directory, StoreOptions.DEFAULT, files).close();
    files.cutPower(new Random(1));

    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      assertThat(store.status().hasLostPower()).isFalse();
    }
  }

  @Test
  void aRemountWithoutARebootCountsAsALoss() throws IOException {
    files.mountAs("17");
    record().noteRunning();
    assertThat(record().hasKeptAllWrites(false)).isTrue();

    files.mountAs("18");

    assertThat(record().hasKeptAllWrites(false)).isFalse();
  }

  @Test
  void anUnknownMountCountsAsALoss() throws IOException {
    files.mountAs("");
    record().noteRunning();

    assertThat(record().hasKeptAllWrites(false)).isFalse();
  }

  @Test
  void aLossIsRememberedUntilItIsReported() throws Exception {
    record().noteFailedSync();
    ExtentStore.open(directory, StoreOptions.DEFAULT, files).close();

    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      assertThat(store.run().hasUnreportedLoss()).isTrue();
      store.run().noteLossReported();
    }

    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      assertThat(store.run().hasUnreportedLoss()).isFalse();
    }
  }

  @Test
  void theCacheIsDistrustedAfterAFailedSyncUntilARemount() throws Exception {
    files.mountAs("17");
    record().noteFailedSync();
    ExtentStore.open(directory, StoreOptions.DEFAULT, files).close();

    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      assertThat(store.run().followsFailedSync()).isTrue();
    }
    files.mountAs("18");
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT, files)) {
      assertThat(store.run().followsFailedSync()).isFalse();
    }
  }

  private RunRecord record() {
    return new RunRecord(files, directory.resolve("run"));
  }
}
