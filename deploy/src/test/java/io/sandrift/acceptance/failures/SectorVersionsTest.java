package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the checker of {@link ServerLossIT} detects the faults that it is meant to detect. */
@Tag("S12")
class SectorVersionsTest {

  private final SectorVersions sectors = new SectorVersions("v", 2, 7);

  @Test
  void aReplacedVersionIsStale() {
    ByteBuffer old = write(0);
    write(0);
    assertThatThrownBy(() -> read(old)).hasMessageContaining("stale");
  }

  @Test
  void aWriteInFlightMayShowButNotVanishAgain() {
    ByteBuffer old = write(0);
    ByteBuffer next = sectors.beginChange(0, 1, false).data();
    read(old);
    read(next);
    assertThatThrownBy(() -> read(old)).hasMessageContaining("stale");
  }

  @Test
  void zerosAreRightOnlyUntilTheNextWrite() {
    write(0);
    SectorVersions.Change unmap = sectors.beginChange(0, 1, true);
    sectors.endChange(unmap, false);
    read(unmap.data());
    write(0);
    assertThatThrownBy(() -> read(unmap.data())).hasMessageContaining("zeros");
  }

  @Test
  void anotherSectorsBytesAreForeign() {
    ByteBuffer other = write(1);
    write(0);
    assertThatThrownBy(() -> read(other)).hasMessageContaining("foreign");
  }

  @Test
  void aPowerCutMayUndoOnlyWhatNoFlushCovered() {
    ByteBuffer old = write(0);
    ByteBuffer flushed = write(0);
    int[] covered = sectors.beginFlush();
    write(0);
    sectors.endFlush(covered);
    sectors.losePower();
    assertThatThrownBy(() -> read(old)).hasMessageContaining("stale");
    read(flushed);
  }

  private ByteBuffer write(int sector) {
    SectorVersions.Change change = sectors.beginChange(sector, 1, false);
    sectors.endChange(change, false);
    return change.data();
  }

  private void read(ByteBuffer found) {
    SectorVersions.Read read = sectors.beginRead(0, 1);
    read.data().put(found.duplicate());
    sectors.endRead(read);
  }
}
