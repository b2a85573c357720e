package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("D7")
class PeerLinkStatesTest {
  private static final ServerId B = new ServerId("b");

  private final PeerLinkStates links = new PeerLinkStates();

  @ParameterizedTest
  @CsvSource({"1, 2000", "10, 20000"})
  void ownUnansweredPingsConfirmASplitLaterUnderLag(int stretch, long millis) {
    links.advance(0, Set.of(B));
    links.pinged(B);

    assertThat(millisUntilConfirmed(stretch)).isEqualTo(millis);
  }

  @ParameterizedTest
  @CsvSource({"1, 2000", "10, 20000"})
  void theOtherEndsUnansweredPingsConfirmASplitLaterUnderLag(int stretch, long millis) {
    links.advance(0, Set.of(B));
    links.answered(B, new PeerLinkStates.Reply(true, false, false));

    assertThat(millisUntilConfirmed(stretch)).isEqualTo(millis);
  }

  private long millisUntilConfirmed(int stretch) {
    long millis = 0;
    while (!links.isConfirmedDown(B) && millis < 60_000) {
      links.advance(SplitRule.TICK, Set.of(B));
      links.discount(SplitRule.TICK, server -> stretch);
      millis += SplitRule.TICK;
    }
    return millis;
  }
}
