package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class PendingRequestsTest {

  private final PendingRequests underWay = new PendingRequests(PeerLimits.DEFAULT);

  @Test
  void aRequestThatHangsIsSeenAmongOthersThatEnd() {
    send();
    underWay.longestWait(100);
    underWay.take(send());
    underWay.longestWait(200);
    underWay.take(send());
    assertThat(underWay.longestWait(300)).isEqualTo(200);
  }

  @Test
  void aBusyConnectionWhoseRequestsEndHasNoLongWait() {
    int earlier = send();
    underWay.longestWait(100);
    send();
    underWay.take(earlier);
    assertThat(underWay.longestWait(300)).isZero();
  }

  @Test
  void aRequestForASingleCopyMayTakeItsTime() {
    send(false);
    underWay.longestWait(100);
    assertThat(underWay.longestWait(300)).isZero();
  }

  private int send() {
    return send(true);
  }

  private int send(boolean isReplicated) {
    BlockRequest flush = new BlockRequest(Operation.FLUSH, 0, 0, 0, (request, status) -> {});
    flush.setReplicated(isReplicated);
    return underWay.add(new PendingIo(flush));
  }
}
