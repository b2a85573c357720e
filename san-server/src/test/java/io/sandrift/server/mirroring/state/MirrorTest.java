package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.AtLimit;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.mirroring.MirrorRole;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

  @Test
  @AtLimit("mirrors")
  void theLargestRecordFitsIntoATransactionWithTheMarksOfItsVolumes() {
    VolumeName name = new VolumeName("x".repeat(63));
    SourceTraits source = new SourceTraits(name, SourceTraits.Access.ATTACHED, false, false);
    Departure departure = new Departure(POINT, Duration.ofDays(60).toMillis(), false, false);
    String saveAs = Names.stamped("last-state", NOON);
    List<MirroredVolume> all =
        Stream.generate(
                () -> MirroredVolume.of(VolumeId.random(), VolumeId.random()).savingAs(saveAs))
            .limit(2048)
            .toList();
    List<MirroredVolume> current = all.subList(0, Mirror.MAX_VOLUMES);
    RecoveryPoint point =
        new RecoveryPoint(
            POINT,
            NOON,
            current.stream().map(its -> new RecoveryPoint.Part(its.key(), 0)).toList());
    Map<String, String> labels =
        IntStream.range(0, 8).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v".repeat(247)));
    // Six for each hour of a day, one for each other day, and those that are held.
    List<KeptPoint> kept = List.of();
    for (int i = 0; i < 6 * 24 + 60 + 8; i++) {
      kept =
          KeepRules.remembering(
              Stream.concat(kept.stream(), Stream.of(KeptPoint.of(point, NOON))).toList(),
              List.of(new Appearance(VolumeId.random(), name, labels, false)));
    }
    List<KeptPoint> allKept = kept;
    Mirror full =
        STANDBY.change(
            draft -> {
              draft.volumes = current.stream().map(its -> its.following(source)).toList();
              draft.inactive =
                  all.stream().skip(current.size()).map(its -> its.with(departure)).toList();
              draft.points = List.of(point, point, point);
              draft.kept = allKept;
            });
    int reportAndTransferBytes = 30_000;
    int marksBytes = Mirror.MAX_VOLUMES * 500;

    assertThat(Json.stored(1, full).length + reportAndTransferBytes + marksBytes)
        .isBetween(800_000, 1_000_000);
  }

  private static Mirror mirror(SiteRole role) {
    return Mirror.create(ID, "shop", "other", new MirrorSettings(30, ""), role, NOON);
  }
}
