package io.sandrift.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class UnderWayTest {

  private final UnderWay underWay = new UnderWay(PeerLimits.DEFAULT);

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

  private int send() {
    return underWay.add(new PendingOpen((status, handle) -> {}));
  }
}
