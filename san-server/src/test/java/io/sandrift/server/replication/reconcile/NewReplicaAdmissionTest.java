package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class NewReplicaAdmissionTest {

  private static final long GIB = 1L << 30;
  private static final Transfer REPAIR =
      Transfer.of(new CopySize(GIB, GIB), true, SpaceAdmission.REBUILD, 0);
  private static final Transfer MOVE =
      Transfer.of(new CopySize(GIB, GIB), false, SpaceAdmission.NEED, 0);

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
  void spaceThatTheCopiesOfADeadDiskWillTakeIsNotPromised() {
    var request = new AdmissionMessages.Request(List.of(), List.of(REPAIR));
    FreeSpace room = new FreeSpace(List.of(new Fullness(10 * GIB, 0)), size -> true, 9 * GIB);

    var answer = admission.admit(new ServerId("a"), request, room, now);

    assertThat(answer.admitted().cardinality()).isZero();
  }

  @Test
  void aCopyThatHasJustArrivedCountsUntilTheDiskIsMeasured() {
    room = GIB * 3 / 2;
    admitted("a", REPAIR);

    assertThat(admitted("a", REPAIR)).isZero();
    now += NewReplicaAdmission.MEASURING_NANOS;
    assertThat(admitted("a", REPAIR)).isOne();
  }

  @Test
  void admissionsOfASilentPrimaryExpire() {
    admitted("a", REPAIR, REPAIR);
    now += NewReplicaAdmission.EXPIRY_NANOS;
    assertThat(admitted("b", REPAIR, REPAIR)).isEqualTo(2);
  }

  @Test
  void aPartitionMustFitOnOneDiskAndThePrimaryLearnsThatItDoesNot() {
    var request = new AdmissionMessages.Request(List.of(), List.of(REPAIR));

    var answer = admission.admit(new ServerId("a"), request, ModelPrimary.room(GIB / 2, 200), now);

    assertThat(answer.admitted().cardinality()).isZero();
    assertThat(NewReplicaAdmission.fits(GIB, answer.roomBytes())).isFalse();
  }

  @Test
  void aServerOffersTheRoomOfAllItsDisksWhilePartitionsFit() {
    var request = new AdmissionMessages.Request(List.of(), List.of(REPAIR));

    var answer = admission.admit(new ServerId("a"), request, ModelPrimary.room(9 * GIB, 10), now);

    assertThat(answer.rebuildBytes()).isEqualTo(90 * GIB);
  }

  @Test
  void aCopyForTheSakeOfItsZoneNeedsASettledServerThatIsRoomyWithAllThatArrives() {
    Transfer spread = Transfer.of(new CopySize(0, GIB), false, SpaceAdmission.BALANCE, 0);
    var request = new AdmissionMessages.Request(List.of(spread), List.of(spread, spread, spread));
    FreeSpace three =
        new FreeSpace(ModelPrimary.room(room, 1).disks(), size -> size.fullBytes() <= 3 * GIB);

    assertThat(admission.admit(new ServerId("a"), request, three, now).admitted().isEmpty())
        .isTrue();
    now += NewReplicaAdmission.SETTLING_NANOS;
    assertThat(admission.admit(new ServerId("a"), request, three, now).admitted().cardinality())
        .isEqualTo(2);
  }

  private int admitted(String primary, Transfer... wished) {
    var request = new AdmissionMessages.Request(List.of(), List.of(wished));
    return admission
        .admit(new ServerId(primary), request, ModelPrimary.room(room, disks), now)
        .admitted()
        .cardinality();
  }
}
