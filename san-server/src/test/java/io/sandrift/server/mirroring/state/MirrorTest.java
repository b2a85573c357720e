package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class MirrorTest {

  private static final Instant NOON = Instant.parse("2027-01-02T12:00:00Z");
  private static final String ID = "0123abcd";
  private static final String POINT = Names.newPoint(ID, NOON);
  private static final Mirror STANDBY =
      mirror(SiteRole.following(SiteRole.FIRST))
          .change(draft -> draft.points = List.of(new RecoveryPoint(POINT, NOON, List.of())));

  @Test
  void aStandbyOpensOnlyOnAHandOverThatItHasAskedFor() {
    SiteRole demoted = MirrorRules.closed(MirrorRules.demote(SiteRole.FIRST), POINT);
    MirrorReport handedOver =
        mirror(MirrorRules.handOver(demoted, 1, POINT)).report(Readiness.UNKNOWN);

    assertThat(STANDBY.observing(handedOver, NOON).site().role()).isEqualTo(MirrorRole.STANDBY);
    assertThat(
            STANDBY
                .change(draft -> draft.requestedPoint = POINT)
                .observing(handedOver, NOON)
                .site()
                .role())
        .isEqualTo(MirrorRole.OPENING);
  }

  @Test
  void aServerThatHasPausedCannotReplaceAStandbyVolume() {
    VolumeId key = VolumeId.random();
    Mirror filling =
        STANDBY.change(
            draft -> draft.addInactive(MirroredVolume.of(key, VolumeId.random()), STANDBY));
    MirroredVolume late = MirroredVolume.of(key, VolumeId.random());

    assertThatThrownBy(() -> filling.change(draft -> draft.addInactive(late, STANDBY)))
        .isInstanceOf(MirrorException.class);
  }

  @Test
  void aLabelThatOnlyExcludesIsRefused() {
    assertThatThrownBy(() -> new MirrorSettings(30, "!scratch")).hasMessageContaining("tier=gold");
  }

  @Test
  void aRecordIsReadAsItWasStored() throws IOException {
    Mirror busy =
        STANDBY
            .observing(mirror(SiteRole.FIRST).report(Readiness.UNKNOWN), NOON)
            .change(
                draft ->
                    draft.transfer =
                        new Transfer(
                            POINT,
                            "",
                            List.of(
                                new Transfer.Part(
                                    VolumeId.random(), VolumeId.random(), 1 << 20, true, 3)),
                            NOON,
                            7,
                            true,
                            Position.START));

    assertThat(Json.readStored(Json.stored(1, busy), 1, Mirror.class)).isEqualTo(busy);
  }

  @Test
  void aRecordWithKeptPointsAndDepartedVolumesIsReadAsItWasStored() throws IOException {
    ModelStandby standby = new ModelStandby(Duration.ofSeconds(30));
    standby.receive(Duration.ZERO, "db");
    standby.receive(Duration.ofHours(1), true);

    assertThat(Json.readStored(Json.stored(1, standby.mirror), 1, Mirror.class))
        .isEqualTo(standby.mirror);
  }

  private static Mirror mirror(SiteRole role) {
    return Mirror.create(ID, "shop", "other", new MirrorSettings(30, ""), role, NOON);
  }
}
