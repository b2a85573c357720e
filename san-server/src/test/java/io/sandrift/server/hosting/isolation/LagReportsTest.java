package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.TimeoutStretch;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class LagReportsTest {
  private static final ServerId B = new ServerId("b");

  private final TimeoutStretch stretch = new TimeoutStretch(() -> 2, () -> 0);
  private long paused;
  private final LagReports reports =
      new LagReports(stretch, Duration.ofMinutes(15), () -> paused, () -> paused);

  @Test
  void anotherServersStretchIsNoted() {
    reports.read(B, new byte[] {0, 4, 0});

    assertThat(stretch.reportedBy(B)).isEqualTo(4);
  }

  @Test
  void anEmptyPingLeavesTheLastReportAlone() {
    reports.read(B, new byte[] {0, 4, 0});

    reports.read(B, new byte[0]);

    assertThat(stretch.reportedBy(B)).isEqualTo(4);
  }

  @Test
  void aServerThatKeepsPausingSaysSoAndStaysOutUnlessAnotherDoesToo() {
    assertThat(reports.keepsPausing()).isFalse();
    assertThat(reports.write(5)).startsWith(5).endsWith(0);
    paused += Duration.ofSeconds(2).toNanos();
    assertThat(reports.keepsPausing()).isFalse();
    paused += Duration.ofSeconds(2).toNanos();
    assertThat(reports.keepsPausing()).isTrue();
    assertThat(reports.write(5)).containsExactly(5, 1, 1);

    reports.read(B, new byte[] {0, 1, 1});

    assertThat(reports.keepsPausing()).isFalse();
  }
}
