package io.sandrift.server.store.logged;

import static io.sandrift.server.store.logged.WritePath.DISK_IS_IOPS_LIMITED;
import static io.sandrift.server.store.logged.WritePath.DISK_SYNCS;
import static io.sandrift.server.store.logged.WritePath.DURABLE;
import static io.sandrift.server.store.logged.WritePath.LARGE;
import static io.sandrift.server.store.logged.WritePath.MAY_SYNC;
import static io.sandrift.server.store.logged.WritePath.NO_LOG;
import static io.sandrift.server.store.logged.WritePath.UNMARKED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class WritePathTest {
  private static final int ALL = 2 * DISK_IS_IOPS_LIMITED - 1;

  /** The way of a write that has some facts, and lacks others. The rest don't matter. */
  private record Row(WritePath way, int has, int lacks) {
    boolean fits(int facts) {
      return (facts & has) == has && (facts & lacks) == 0;
    }
  }

  private static final List<Row> TABLE =
      List.of(
          new Row(WritePath.CACHED_LARGE, LARGE, DURABLE),
          new Row(WritePath.CACHED_SMALL, 0, DURABLE | LARGE | UNMARKED),
          new Row(WritePath.LOGGED_UNMARKED, UNMARKED, DURABLE | LARGE | NO_LOG),
          new Row(WritePath.CACHED_NO_LOG, UNMARKED | NO_LOG, DURABLE | LARGE),
          new Row(WritePath.SYNCED_LARGE, DURABLE | LARGE | MAY_SYNC, 0),
          new Row(WritePath.FLUSHED_LARGE, DURABLE | LARGE, MAY_SYNC),
          new Row(WritePath.SYNCED_NO_LOG, DURABLE | NO_LOG | MAY_SYNC, LARGE | DISK_SYNCS),
          new Row(WritePath.FLUSHED_NO_LOG, DURABLE | NO_LOG | MAY_SYNC | DISK_SYNCS, LARGE),
          new Row(WritePath.FLUSHED_NO_LOG, DURABLE | NO_LOG, LARGE | MAY_SYNC),
          new Row(WritePath.LOGGED_DURABLE, DURABLE, LARGE | NO_LOG | DISK_IS_IOPS_LIMITED),
          new Row(
              WritePath.LOGGED_DURABLE, DURABLE | DISK_IS_IOPS_LIMITED | UNMARKED, LARGE | NO_LOG),
          new Row(
              WritePath.LOGGED_DURABLE,
              DURABLE | DISK_IS_IOPS_LIMITED,
              LARGE | NO_LOG | UNMARKED | MAY_SYNC | DISK_SYNCS),
          new Row(
              WritePath.SYNCED_OVERWRITE,
              DURABLE | DISK_IS_IOPS_LIMITED | MAY_SYNC,
              LARGE | NO_LOG | UNMARKED | DISK_SYNCS),
          new Row(
              WritePath.FLUSHED_OVERWRITE,
              DURABLE | DISK_IS_IOPS_LIMITED | DISK_SYNCS,
              LARGE | NO_LOG | UNMARKED));

  @Test
  void everyWriteTakesTheWayOfItsOneRow() {
    for (int facts = 0; facts <= ALL; facts++) {
      int these = facts;
      assertThat(TABLE.stream().filter(row -> row.fits(these)).map(Row::way))
          .as("facts %s", Integer.toBinaryString(facts))
          .containsExactly(WritePath.choose(facts));
    }
  }

  @Test
  void theTableHasEveryWay() {
    assertThat(TABLE).extracting(Row::way).contains(WritePath.values());
  }

  @Test
  void aWriteThatAsksAgainGetsNoWayThatHasFailed() {
    for (int facts = 0; facts <= ALL; facts++) {
      assertThat(WritePath.choose(facts | UNMARKED).reliesOnMarks()).isFalse();
      assertThat(WritePath.choose(facts | NO_LOG).isLogged()).isFalse();
    }
  }
}
