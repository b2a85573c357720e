package io.sandrift.server.store;

import static io.sandrift.server.store.WriteWay.DISK_IS_SHORT;
import static io.sandrift.server.store.WriteWay.DISK_SYNCS;
import static io.sandrift.server.store.WriteWay.DURABLE;
import static io.sandrift.server.store.WriteWay.LARGE;
import static io.sandrift.server.store.WriteWay.MAY_SYNC;
import static io.sandrift.server.store.WriteWay.NO_LOG;
import static io.sandrift.server.store.WriteWay.UNMARKED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class WriteWayTest {
  private static final int ALL = 2 * DISK_IS_SHORT - 1;

  /** The way of a write that has some facts, and lacks others. The rest don't matter. */
  private record Row(WriteWay way, int has, int lacks) {
    boolean fits(int facts) {
      return (facts & has) == has && (facts & lacks) == 0;
    }
  }

  private static final List<Row> TABLE =
      List.of(
          new Row(WriteWay.CACHED_LARGE, LARGE, DURABLE),
          new Row(WriteWay.CACHED_SMALL, 0, DURABLE | LARGE | UNMARKED),
          new Row(WriteWay.LOGGED_UNMARKED, UNMARKED, DURABLE | LARGE | NO_LOG),
          new Row(WriteWay.CACHED_NO_LOG, UNMARKED | NO_LOG, DURABLE | LARGE),
          new Row(WriteWay.SYNCED_LARGE, DURABLE | LARGE | MAY_SYNC, 0),
          new Row(WriteWay.FLUSHED_LARGE, DURABLE | LARGE, MAY_SYNC),
          new Row(WriteWay.SYNCED_NO_LOG, DURABLE | NO_LOG | MAY_SYNC, LARGE | DISK_SYNCS),
          new Row(WriteWay.FLUSHED_NO_LOG, DURABLE | NO_LOG | MAY_SYNC | DISK_SYNCS, LARGE),
          new Row(WriteWay.FLUSHED_NO_LOG, DURABLE | NO_LOG, LARGE | MAY_SYNC),
          new Row(WriteWay.LOGGED_DURABLE, DURABLE, LARGE | NO_LOG | DISK_IS_SHORT),
          new Row(WriteWay.LOGGED_DURABLE, DURABLE | DISK_IS_SHORT | UNMARKED, LARGE | NO_LOG),
          new Row(
              WriteWay.LOGGED_DURABLE,
              DURABLE | DISK_IS_SHORT,
              LARGE | NO_LOG | UNMARKED | MAY_SYNC | DISK_SYNCS),
          new Row(
              WriteWay.SYNCED_OVERWRITE,
              DURABLE | DISK_IS_SHORT | MAY_SYNC,
              LARGE | NO_LOG | UNMARKED | DISK_SYNCS),
          new Row(
              WriteWay.FLUSHED_OVERWRITE,
              DURABLE | DISK_IS_SHORT | DISK_SYNCS,
              LARGE | NO_LOG | UNMARKED));

  @Test
  void everyWriteTakesTheWayOfItsOneRow() {
    for (int facts = 0; facts <= ALL; facts++) {
      int these = facts;
      assertThat(TABLE.stream().filter(row -> row.fits(these)).map(Row::way))
          .as("facts %s", Integer.toBinaryString(facts))
          .containsExactly(WriteWay.choose(facts));
    }
  }

  @Test
  void theTableHasEveryWay() {
    assertThat(TABLE).extracting(Row::way).contains(WriteWay.values());
  }

  @Test
  void aWriteThatAsksAgainGetsNoWayThatHasFailed() {
    for (int facts = 0; facts <= ALL; facts++) {
      assertThat(WriteWay.choose(facts | UNMARKED).reliesOnMarks()).isFalse();
      assertThat(WriteWay.choose(facts | NO_LOG).isLogged()).isFalse();
    }
  }
}
