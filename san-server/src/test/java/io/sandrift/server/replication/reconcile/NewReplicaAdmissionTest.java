package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class NewReplicaAdmissionTest {

  private static final long GIB = 1L << 30;
  private static final Transfer REPAIR = Transfer.of(GIB, true, 0);
  private static final Transfer MOVE = Transfer.of(GIB, false, 0);

  private final NewReplicaAdmission admission = new NewReplicaAdmission();
  private long room = 100 * GIB;
  private int disks = 1;
  private long now;

  @Test
  void twoComeInAtATimeFromAllPrimariesTogether() {
    admitted("a", REPAIR);
    assertThat(admitted("b", REPAIR, REPAIR, MOVE)).isOne();
  }

  @Test
  void eachDiskTakesTwoRepairs() {
    disks = 3;
    admitted("a", REPAIR, REPAIR, REPAIR);
    assertThat(admitted("b", REPAIR, REPAIR, REPAIR, REPAIR)).isEqualTo(3);
  }

  @Test
  void repairsDoNotWaitForPlans() {
    admitted("a", MOVE, MOVE);
    assertThat(admitted("b", REPAIR)).isOne();
  }

  @Test
  void roomIsNotPromisedTwice() {
    room = GIB * 3 / 2;
    assertThat(admitted("a", REPAIR) + admitted("b", REPAIR)).isOne();
  }

  @Test
  void admissionsOfASilentPrimaryExpire() {
    admitted("a", REPAIR, REPAIR);
    now += NewReplicaAdmission.LAPSE_NANOS;
    assertThat(admitted("b", REPAIR, REPAIR)).isEqualTo(2);
  }

  @Test
  void aPartitionMustFitOnOneDiskAndThePrimaryLearnsThatItDoesNot() {
    var request = new AdmissionMessages.Request(List.of(), List.of(REPAIR));

    var answer = admission.admit(new ServerId("a"), request, new Room(room, room, GIB / 2, 1), now);

    assertThat(answer.admitted().cardinality()).isZero();
    assertThat(NewReplicaAdmission.fits(GIB, answer.roomBytes())).isFalse();
  }

  @Test
  void aServerOffersTheRoomOfAllItsDisksWhilePartitionsFit() {
    var request = new AdmissionMessages.Request(List.of(), List.of(REPAIR));

    var answer = admission.admit(new ServerId("a"), request, new Room(room, room, GIB, 1), now);

    assertThat(answer.roomBytes()).isEqualTo(room);
  }

  private int admitted(String primary, Transfer... wished) {
    var request = new AdmissionMessages.Request(List.of(), List.of(wished));
    return admission
        .admit(new ServerId(primary), request, new Room(room, room, room, disks), now)
        .admitted()
        .cardinality();
  }
}
