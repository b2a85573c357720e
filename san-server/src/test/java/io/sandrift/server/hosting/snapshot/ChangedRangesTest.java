package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.server.hosting.snapshot.ChangedRanges.Range;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class ChangedRangesTest {
  @Test
  void neighboursOfTheSameKindAreJoinedAcrossServers() {
    List<ChangedRanges> pages =
        List.of(
            page(-1, new Range(10, 10, false)),
            page(-1, new Range(0, 10, false), new Range(20, 5, true)));
    assertThat(ChangedRanges.merge(pages, 0, 100))
        .isEqualTo(page(-1, new Range(0, 20, false), new Range(20, 5, true)));
  }

  @Test
  void aPageEndsWhereTheFirstServerHasStoppedLooking() {
    List<ChangedRanges> pages =
        List.of(page(40), page(-1, new Range(30, 20, false), new Range(60, 5, false)));
    assertThat(ChangedRanges.merge(pages, 0, 100)).isEqualTo(page(40, new Range(30, 10, false)));
  }

  @Test
  void rangesAreCutAtTheOffsetAndAtTheSize() {
    assertThat(ChangedRanges.merge(List.of(page(200, new Range(0, 150, false))), 10, 100))
        .isEqualTo(page(-1, new Range(10, 90, false)));
  }

  @Test
  void aPageArrivesAsItWasSent() throws Exception {
    ChangedRanges page = page(7, new Range(1, 2, true), new Range(3, 4, false));
    assertThat(Json.read(Json.bytes(page), ChangedRanges.class)).isEqualTo(page);
  }

  private static ChangedRanges page(long next, Range... ranges) {
    return new ChangedRanges(List.of(ranges), next);
  }
}
