package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D4")
class VolumeGaugeTest {
  private static final VolumeId ID = VolumeId.random();

  private final VolumeGauge gauge = new VolumeGauge(name -> Optional.of(ID), "limited"::equals);

  @Test
  void ratesAreThoseOfTheLastWindow() {
    assertThat(twoSeconds(List.of(usage("db", 0, 1000, 9)), List.of(usage("db", 0, 1200, 9))))
        .containsExactly(new VolumeLoad("db", ID, 0, 100, 1));
  }

  @Test
  void commandsThatDoNotEndCountAsWaiting() {
    assertThat(twoSeconds(List.of(usage("db", 0, 50, 8)), List.of(usage("db", 0, 50, 12))))
        .containsExactly(new VolumeLoad("db", ID, 0, 0, 8));
  }

  @Test
  void aCommandThatHasJustComeIsNoStall() {
    assertThat(twoSeconds(List.of(usage("db", 0, 50, 0)), List.of(usage("db", 0, 50, 1))))
        .containsExactly(new VolumeLoad("db", ID, 0, 0, 0));
  }

  @Test
  void busierVolumesDoNotPushOutThoseThatConcernAMinimum() {
    List<Qos.Usage> after = new ArrayList<>();
    IntStream.range(0, 100).forEach(i -> after.add(usage("v" + i, 0, 5000 + i, 0)));
    after.addAll(
        List.of(
            usage("content", 10, 400, 0),
            usage("limited", 0, 2, 0),
            usage("starving", 500, 100, 0)));

    assertThat(twoSeconds(after.stream().map(each -> usage(each.name(), 0, 0, 0)).toList(), after))
        .hasSize(VolumeGauge.MAX_VOLUMES)
        .extracting(VolumeLoad::name)
        .startsWith("starving", "limited", "content", "v99");
  }

  private List<VolumeLoad> twoSeconds(List<Qos.Usage> before, List<Qos.Usage> after) {
    gauge.measure(before, 0);
    return gauge.measure(after, 2_000_000_000);
  }

  /** Each command has taken 10 ms. */
  private static Qos.Usage usage(String name, int minIops, int commands, int inFlight) {
    return new Qos.Usage(
        name,
        new Limits(0, 0, Limits.NONE.burst(), minIops),
        new Traffic(commands, 0, 0, commands / 100.0, 0, 0),
        inFlight);
  }
}
