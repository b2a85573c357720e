package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.replication.reconcile.AdmissionMessages.Answer;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Request;
import io.sandrift.volume.space.SpaceAdmission;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class AdmissionMessagesTest {
  private static final Request REQUEST =
      new Request(
          List.of(new Transfer(7, true, false, SpaceAdmission.NEED, 8)),
          List.of(new Transfer(5, false, true, SpaceAdmission.BALANCE, 6)));
  private static final Answer ANSWER = new Answer(9, 4, BitSet.valueOf(new byte[] {1}));

  @Test
  void theTermsAndBothRoomsArrive() {
    assertThat(Request.decode(REQUEST.encode())).isEqualTo(REQUEST);
    assertThat(Answer.decode(ANSWER.encode(REQUEST), REQUEST)).isEqualTo(ANSWER);
  }

  @Test
  void aPrimaryOfTheLastReleaseGetsTheAnswerThatItKnows() {
    byte[] request = ByteBuffer.allocate(18).putInt(0).putInt(1).putLong(5).put((byte) 1).array();
    assertThat(ANSWER.encode(Request.decode(request))).containsExactly(0, 0, 0, 0, 0, 0, 0, 9, 1);
  }

  @Test
  void aDestinationOfTheLastReleaseNamesOneRoomForAll() {
    assertThat(Answer.decode(ByteBuffer.allocate(8).putLong(9).array(), REQUEST))
        .isEqualTo(new Answer(9, 9, new BitSet()));
  }
}
