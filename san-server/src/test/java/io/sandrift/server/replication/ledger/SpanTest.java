package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class SpanTest {

  @Test
  void aCommitRestoresMarksThatThePageLostAfterAFailedSync() {
    ResyncMarkBudget usedUp = new ResyncMarkBudget();
    usedUp.change(0, -1);
    ByteBuffer mapping = ByteBuffer.allocate(GrainPage.BYTES);
    GrainPage page = new GrainPage(mapping, 1);
    Span span = new Span(1);
    span.place(1, page);
    byte[] onDisk = mapping.array().clone();
    span.mark(320, 320, true, usedUp);

    mapping.put(0, onDisk); // the kernel has evicted the page, and read it again
    RegionRow row = span.stage(new PartitionKey(VolumeId.random(), 0));

    Span afterPowerCut = Span.restore(1, row, page, false, true);
    assertThat(afterPowerCut.marks().get(10)).isEqualTo(1);
  }
}
