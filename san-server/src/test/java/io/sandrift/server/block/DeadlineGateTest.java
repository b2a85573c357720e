package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class DeadlineGateTest {

  private static final long SECOND = 1_000_000_000L;

  private long now = Long.MAX_VALUE - 8 * SECOND;
  private final List<BlockRequest> admitted = new ArrayList<>();
  private final List<IoStatus> ends = new ArrayList<>();
  private final DeadlineGate gate =
      new DeadlineGate(new StripeLayout(StripeLayout.MIN_UNIT_BYTES, 2), () -> now, admitted::add);

  @Test
  void aWriteIsRefusedFromItsDeadlineOn() {
    write(0, now);
    assertThat(admitted).isEmpty();
    assertThat(ends).containsExactly(IoStatus.UNAVAILABLE);
  }

  @Test
  void aRefusedWriteHoldsUpNoOther() {
    write(0, now - SECOND);
    write(0, now + SECOND);
    assertThat(admitted).hasSize(1);
  }

  @Test
  void writesWithinTheirDeadlinesRunSideBySide() {
    write(0, now + 6 * SECOND);
    now += 5 * SECOND;
    write(0, now + 6 * SECOND);
    assertThat(admitted).hasSize(2);
  }

  @Test
  void noWriteOvertakesOneThatIsOverdue() {
    write(0, now + 6 * SECOND);
    now += 3600 * SECOND;

    write(0, now + 6 * SECOND);
    assertThat(admitted).hasSize(1);

    admitted.get(0).end(IoStatus.OK);
    write(0, now + 6 * SECOND);
    assertThat(admitted).hasSize(2);
  }

  @Test
  void noReadShowsWhatAnOverdueWriteIsAboutToReplace() {
    write(0, now + 6 * SECOND);
    read(0);
    assertThat(admitted).hasSize(2);
    now += 7 * SECOND;

    read(0);
    assertThat(ends).containsExactly(IoStatus.UNAVAILABLE);

    admitted.get(0).end(IoStatus.OK);
    read(0);
    assertThat(admitted).hasSize(3);
  }

  @Test
  void noBlockIsCalledUnmappedWhileAnOverdueWriteMayMapIt() {
    write(1, now + 6 * SECOND);
    now += 7 * SECOND;
    gate.submit(
        new BlockRequest(Operation.ALLOCATION, 0, 0, 4, (request, status) -> ends.add(status)));
    assertThat(ends).containsExactly(IoStatus.UNAVAILABLE);
  }

  @Test
  void anOverdueWriteHoldsUpNoOtherPartition() {
    write(0, now + 6 * SECOND);
    now += 7 * SECOND;
    write(1, now + 6 * SECOND);
    assertThat(admitted).hasSize(2);
  }

  @Test
  void aWriteOfAnOlderServerHasNoDeadline() {
    write(0, BlockRequest.NO_DEADLINE);
    assertThat(admitted).hasSize(1);
  }

  private void read(long unit) {
    gate.submit(Requests.read(unit, 0, Unpooled.buffer(1), 0, 1, ends::add));
  }

  private void write(long unit, long deadline) {
    BlockRequest request = Requests.write(unit, 0, Unpooled.buffer(1), 0, 1, ends::add);
    request.setDeadlineNanos(deadline);
    gate.submit(request);
  }
}
