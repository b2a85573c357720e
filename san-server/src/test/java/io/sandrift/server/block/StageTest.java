package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract of stages, for any number and kind of them. */
@Tag("S12")
class StageTest {

  private static final int UNIT = StripeLayout.MIN_UNIT_BYTES;

  private final List<String> heard = new ArrayList<>();

  /** Adds its name on the way there and back. */
  private Stage named(String name, Stage next) {
    return request -> {
      heard.add(name);
      request.onEnd(
          (same, status) -> {
            heard.add(name + " " + status);
            same.end(status);
          });
      next.submit(request);
    };
  }

  @Test
  void theEndGoesBackTheWayThatTheRequestCame() {
    Stage store = request -> request.end(IoStatus.NO_SPACE);
    named("a", named("b", store)).submit(Requests.flush(status -> heard.add("asker " + status)));
    assertThat(heard).containsExactly("a", "b", "b NO_SPACE", "a NO_SPACE", "asker NO_SPACE");
  }

  @Test
  void anyNumberOfStagesStack() {
    Stage stage = request -> request.end(IoStatus.OK);
    for (int i = 0; i < 50; i++) {
      stage = named("s", stage);
    }
    stage.submit(Requests.flush(status -> heard.add("asker")));
    assertThat(heard).hasSize(101).endsWith("asker");
  }

  /** As a stage does that waits for something better. */
  @Test
  void aStageMayHandARequestOnAgainWhenItHasEnded() {
    List<IoStatus> answers = new ArrayList<>(List.of(IoStatus.MOVED, IoStatus.MOVED, IoStatus.OK));
    Stage next = request -> request.end(answers.remove(0));
    Stage again =
        new Stage() {
          @Override
          public void submit(BlockRequest request) {
            request.onEnd(
                (same, status) -> {
                  if (status == IoStatus.MOVED) {
                    submit(same);
                  } else {
                    same.end(status);
                  }
                });
            next.submit(request);
          }
        };
    again.submit(Requests.flush(status -> heard.add("asker " + status)));
    assertThat(heard).containsExactly("asker OK");
  }

  /**
   * The remote replica gets each change first, so it has all data that can be read here. The
   * nexus's next login waits for both.
   */
  @Test
  void aStageBehindTheGatesMayBringChangesElsewhereFirst() {
    HoldingReplica elsewhere = new HoldingReplica(new MemoryReplica(UNIT));
    MemoryReplica here = new MemoryReplica(UNIT);
    Stage copying =
        request -> {
          if (request.operation() != Operation.WRITE) {
            here.submit(request);
            return;
          }
          elsewhere.submit(
              Requests.write(
                  request.unit(),
                  request.offset(),
                  request.buffer(),
                  request.index(),
                  request.length(),
                  status -> {
                    if (status == IoStatus.OK) {
                      here.submit(request);
                    } else {
                      request.end(status);
                    }
                  }));
        };
    ServerId self = new ServerId("a");
    PartitionMap map =
        new PartitionMap(VolumeId.random(), 0, List.of(PartitionState.first(List.of(self))));
    LineageGates volume =
        new LineageGates(self, new StripeLayout(UNIT, 1), copying, map, NoRecords.of(map.volume()));
    List<NexusGate> logins = new ArrayList<>();
    volume.open("n", 1, 0, null, logins::add);

    elsewhere.hold();
    ProbeRequest write = ProbeRequest.write(0, 7);
    logins.get(0).submit(write);
    volume.open("n", 2, 0, null, logins::add);
    assertThat(write.ends()).isEmpty();
    assertThat(byteAt(here)).isZero();
    assertThat(logins).as("the next login waits").hasSize(1);
    assertThat(write.nexus()).as("whose write it is").isSameAs(logins.get(0));

    elsewhere.release();
    assertThat(write.ends()).containsExactly(IoStatus.OK);
    assertThat(byteAt(here)).isEqualTo((byte) 7);
    assertThat(logins).hasSize(2);
  }

  private static byte byteAt(Stage store) {
    ByteBuf buffer = Unpooled.buffer(1);
    store.submit(Requests.read(0, 0, buffer, 0, 1, status -> {}));
    return buffer.getByte(0);
  }
}
