package io.sandrift.server.iscsi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Response;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session's counters and identity, on which load measurement and distribution depend. */
@Tag("M3")
class SessionCountersTest extends SessionOnAWire {

  @Test
  void aReadCountsWithItsBytesAndItsTime() {
    SessionCounters counters = session.counters();
    LateSource late = lateRead(512);
    assertThat(counters.commands()).isOne();
    assertThat(counters.inFlight()).isOne();
    assertThat(counters.ended()).isZero();
    clock.advance(5, TimeUnit.MILLISECONDS);
    late.complete(Response.GOOD);
    assertThat(counters.inFlight()).isZero();
    assertThat(counters.ended()).isOne();
    assertThat(counters.bytesRead()).isEqualTo(512);
    assertThat(counters.bytesWritten()).isZero();
    assertThat(counters.busyNanos()).isEqualTo(Duration.ofMillis(5).toNanos());
    assertThat(metered).containsExactlyInAnyOrder("OTHER 5000000", "read 512");
  }

  @Test
  void aWriteCountsWithItsBytes() {
    device.script = command -> new Execution.ReceiveData(1000, new Collector());
    receive(write(1, 1000, true, 0, 1000));
    assertThat(session.counters().bytesWritten()).isEqualTo(1000);
    assertThat(session.counters().bytesRead()).isZero();
    assertThat(metered).contains("written 1000");
  }

  @Test
  void commandsCountByWhatTheyAreFor() {
    assertThat(CommandKind.of(0x88)).isEqualTo(CommandKind.READ);
    assertThat(CommandKind.of(0x8a)).isEqualTo(CommandKind.WRITE);
    assertThat(CommandKind.of(0x35)).isEqualTo(CommandKind.FLUSH);
    assertThat(CommandKind.of(0x12)).isEqualTo(CommandKind.OTHER);
  }

  @Test
  void aSessionIsCalledTheSameWhereverItIsServedAndHoweverItsNamesAreWritten() {
    SessionIdentity here = identity("iqn.2026-01.test:Host", 1, "iqn.2026-01.test:disk", 1, 3);
    SessionIdentity there = identity("iqn.2026-01.test:host", 1, "iqn.2026-01.test:disk", 1, 4);
    assertThat(here.id()).isEqualTo(there.id()).matches("[0-9a-f]{12}");
    assertThat(identity("iqn.2026-01.test:host", 2, "iqn.2026-01.test:disk", 1, 3).id())
        .isNotEqualTo(here.id());
    assertThat(identity("iqn.2026-01.test:host", 1, null, 1, 3).id()).isNotEqualTo(here.id());
  }

  @Test
  void onlyTheSamePortsLoginTakesASessionsPlace() {
    String host = "iqn.2026-01.test:host";
    String disk = "iqn.2026-01.test:disk";
    SessionIdentity session = identity(host, 1, disk, 1, 3);
    assertThat(session.isReinstatedBy(identity(host, 1, disk, 1, 4))).isTrue();
    assertThat(session.isReinstatedBy(identity(host + "2", 1, disk, 1, 4))).isFalse();
    assertThat(session.isReinstatedBy(identity(host, 2, disk, 1, 4))).isFalse();
    assertThat(session.isReinstatedBy(identity(host, 1, disk + "2", 1, 4))).isFalse();
    assertThat(session.isReinstatedBy(identity(host, 1, disk, 2, 4))).isFalse();
    assertThat(identity(host, 1, null, 1, 3).isReinstatedBy(identity(host, 1, null, 1, 4)))
        .as("discovery sessions are no nexuses")
        .isFalse();
  }

  private static SessionIdentity identity(
      String initiator, long isid, @Nullable String target, int tag, int tsih) {
    return new SessionIdentity(
        initiator,
        new Isid(isid),
        target,
        tag,
        tsih,
        0,
        SessionIdentity.idOf(initiator, new Isid(isid), target),
        null);
  }
}
