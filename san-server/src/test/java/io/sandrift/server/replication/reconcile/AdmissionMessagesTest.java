package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.replication.reconcile.AdmissionMessages.Answer;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Request;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.BitSet;
import java.util.HexFormat;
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
  void theBytesAreThoseOfRelease08() {
    assertThat(HexFormat.of().formatHex(REQUEST.encode()))
        .isEqualTo(
            "00000001"
                + "00000000000000070100"
                + "00000001"
                + "00000000000000050001"
                + "01"
                + "020000000000000008"
                + "000000000000000006");
    assertThat(HexFormat.of().formatHex(ANSWER.encode(REQUEST)))
        .isEqualTo("0000000000000009" + "01" + "0000000000000004");
  }
}
