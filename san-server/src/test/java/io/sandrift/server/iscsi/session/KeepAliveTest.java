package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.NopIn;
import io.sandrift.iscsi.pdu.NopOut;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An initiator is asked for a sign of life after 60 s of silence, and has 30 s to give one. */
@Tag("S11")
class KeepAliveTest extends SessionOnAWire {

  @Test
  void anInitiatorThatSpeaksIsLeftAlone() {
    for (int i = 0; i < 10; i++) {
      pass(Duration.ofSeconds(50));
      receive(nop(i));
      only(NopIn.class);
      session.checkAlive();
    }
    assertThat(sent()).isEmpty();
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void aSilentInitiatorIsAskedOnce() {
    silence(59);
    assertThat(sent()).isEmpty();
    silence(2);
    NopIn ping = only(NopIn.class);
    assertThat(ping.initiatorTaskTag()).isEqualTo(BasicHeader.RESERVED_TAG);
    assertThat(ping.targetTransferTag()).isNotEqualTo(BasicHeader.RESERVED_TAG);
    silence(20);
    assertThat(sent()).isEmpty();
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void initiatorThatAnswersStaysAndIsPingedAgainLater() {
    for (int i = 0; i < 5; i++) {
      silence(61);
      NopIn ping = only(NopIn.class);
      silence(28);
      receive(answer(ping));
      silence(1);
      assertThat(sent()).as("an answer isn't answered").isEmpty();
      assertThat(channel.isOpen()).isTrue();
    }
  }

  @Test
  void initiatorThatDoesNotAnswerInTimeLosesItsSession() {
    silence(61);
    silence(28);
    assertThat(channel.isOpen()).isTrue();
    silence(2);
    assertThat(channel.isOpen()).isFalse();
    assertThat(hasEnded).isTrue();
  }

  private void silence(int seconds) {
    pass(Duration.ofSeconds(seconds));
    session.checkAlive();
  }

  private static NopOut answer(NopIn ping) {
    return new NopOut(
        true, 0, BasicHeader.RESERVED_TAG, ping.targetTransferTag(), 1, 0, Unpooled.EMPTY_BUFFER);
  }
}
