package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class PendingRequestsTest {

  private final PendingRequests inFlight = new PendingRequests(PeerLimits.DEFAULT);

  @Test
  void aRequestThatHangsIsSeenAmongOthersThatEnd() {
    send();
    inFlight.longestWait(100);
    inFlight.take(send());
    inFlight.longestWait(200);
    inFlight.take(send());
    assertThat(inFlight.longestWait(300)).isEqualTo(200);
  }

  @Test
  void aBusyConnectionWhoseRequestsEndHasNoLongWait() {
    int earlier = send();
    inFlight.longestWait(100);
    send();
    inFlight.take(earlier);
    assertThat(inFlight.longestWait(300)).isZero();
  }

  @Test
  void aRequestForASingleCopyMayTakeItsTime() {
    send(false);
    inFlight.longestWait(100);
    assertThat(inFlight.longestWait(300)).isZero();
  }

  private int send() {
    return send(true);
  }

  private int send(boolean isReplicated) {
    BlockRequest flush = new BlockRequest(Operation.FLUSH, 0, 0, 0, (request, status) -> {});
    flush.setReplicated(isReplicated);
    return inFlight.add(new PendingIo(flush));
  }
}
