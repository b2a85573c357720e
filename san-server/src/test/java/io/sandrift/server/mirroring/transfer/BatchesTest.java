package io.sandrift.server.mirroring.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Draws;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class BatchesTest {

  private static final int SECTOR = 512;
  private static final int MAX_BYTES = 16 * SECTOR;

  @Test
  void aComparisonTreatsEachSectorByWhichSitesHaveIt() {
    Draws.each(
        200,
        draw -> {
          boolean[] theirs = allocation(draw);
          boolean[] own = allocation(draw);
          int from = draw.anInt(0, 20);
          char[] treated = new char[Math.max(theirs.length, own.length)];

          new Batches(MAX_BYTES, (long) theirs.length * SECTOR, batch -> note(batch, treated))
              .ofComparison(
                  pages(theirs, draw.anInt(1, 99)),
                  pages(own, draw.anInt(1, 99)),
                  (long) own.length * SECTOR,
                  (long) from * SECTOR);

          for (int i = 0; i < treated.length; i++) {
            boolean isTheirs = i < theirs.length && theirs[i];
            boolean isOwn = i < own.length && own[i];
            char expected = i < from ? 0 : isTheirs ? (isOwn ? 'c' : 'f') : isOwn ? 'z' : 0;
            assertThat(treated[i]).as("sector %d", i).isEqualTo(expected);
          }
        });
  }

  @Test
  void aTransferThatStopsAndContinuesAtABatchsEndMissesNoChange() {
    Draws.each(
        200,
        draw -> {
          boolean[] changed = allocation(draw);
          Batches.Pages pages = pages(changed, draw.anInt(1, 99));
          char[] treated = new char[changed.length];
          AtomicLong position = new AtomicLong();
          Predicate<Batches.Batch> oneAtATime =
              batch -> {
                position.set(batch.end());
                return !note(batch, treated);
              };

          for (long size = (long) changed.length * SECTOR; position.get() < size; ) {
            new Batches(MAX_BYTES, size, oneAtATime).ofChanges(pages, position.get());
          }

          for (int i = 0; i < changed.length; i++) {
            assertThat(treated[i] == 'f').as("sector %d", i).isEqualTo(changed[i]);
          }
        });
  }

  @ParameterizedTest
  @CsvSource({
    "0, 512, -1",
    "512, 8192, -1",
    "512, 100, -1",
    "512, -512, -1",
    "512, 512, 512",
    "512, 512, 9216",
    "512, 9223372036854775296, -1"
  })
  void aPageThatDoesNotFitItsRequestIsInvalid(long offset, long length, long next) {
    ChangedRanges page =
        new ChangedRanges(List.of(new ChangedRanges.Range(offset, length, false)), next);

    assertThat(Batches.isValid(page, 512, 8192)).isFalse();
  }

  private static boolean note(Batches.Batch batch, char[] treated) {
    assertThat(batch.bytes()).isLessThanOrEqualTo(MAX_BYTES);
    batch.fetched().forEach(piece -> note(piece.offset(), piece.length(), 'f', batch, treated));
    batch.compared().forEach(piece -> note(piece.offset(), piece.length(), 'c', batch, treated));
    batch.zeroed().forEach(range -> note(range.offset(), range.length(), 'z', batch, treated));
    return true;
  }

  private static void note(
      long offset, long length, char how, Batches.Batch batch, char[] treated) {
    assertThat(offset + length).isLessThanOrEqualTo(batch.end());
    for (int i = (int) (offset / SECTOR); i < (offset + length) / SECTOR; i++) {
      assertThat(treated[i]).isEqualTo('\0');
      treated[i] = how;
    }
  }

  private static boolean[] allocation(Draws draw) {
    boolean[] sectors = new boolean[draw.anInt(1, 300)];
    for (int i = 0; i < sectors.length; i++) {
      sectors[i] = draw.oneIn(12) != (i > 0 && sectors[i - 1]);
    }
    return sectors;
  }

  private static Batches.Pages pages(boolean[] sectors, int pageSectors) {
    return offset -> {
      int end = (int) Math.min(sectors.length, offset / SECTOR + pageSectors);
      List<ChangedRanges.Range> ranges = new ArrayList<>();
      for (int from = (int) (offset / SECTOR), to = from; from < end; from = to) {
        while (to < end && sectors[to] == sectors[from]) {
          to++;
        }
        if (sectors[from]) {
          ranges.add(
              new ChangedRanges.Range((long) from * SECTOR, (long) (to - from) * SECTOR, false));
        }
      }
      ChangedRanges page =
          new ChangedRanges(ranges, end < sectors.length ? (long) end * SECTOR : -1);
      assertThat(Batches.isValid(page, offset, (long) sectors.length * SECTOR)).isTrue();
      return page;
    };
  }
}
