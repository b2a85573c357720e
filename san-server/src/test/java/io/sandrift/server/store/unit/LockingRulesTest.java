package io.sandrift.server.store.unit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.LineageParts;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks on which all other tests of the store rely to find a missing lock. */
class LockingRulesTest {

  private final ByteBuffer block = ByteBuffer.allocate(4096);

  @TempDir Path directory;
  private ExtentStore store;
  private UnitRecords records;

  @BeforeEach
  void open() throws Exception {
    store = ExtentStore.open(directory, StoreOptions.DEFAULT);
    records = LineageParts.recordsOf(store.replica(VolumeId.random(), 1 << 20));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aReadNeedsTheLock() {
    assertThatThrownBy(() -> new PlainIo(records).read(7, records.mainExtent(7), 0, block, true))
        .hasMessage("unit 7 is read without its lock");
  }

  @Test
  void aSharedLockIsNotEnoughForAWrite() {
    long stamp = records.locks().of(7).readLock();
    try {
      assertThatThrownBy(() -> new PlainIo(records).write(7, 0, block, 0))
          .hasMessage("unit 7 is changed without its exclusive lock");
    } finally {
      records.locks().of(7).unlockRead(stamp);
    }
  }

  @Test
  void anAttemptAtOnceMustNotAskTheIndex() {
    AtOnce.begin();
    try {
      assertThatThrownBy(() -> records.mainExtent(7)).hasMessageContaining("nothing may wait");
    } finally {
      AtOnce.end();
    }
  }
}
