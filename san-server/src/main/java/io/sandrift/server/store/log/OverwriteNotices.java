package io.sandrift.server.store.log;

import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes which parts of each logged write must still be repeated when the write-ahead log is
 * replayed. For this it collects the log's overwrite notices: records which say that a later change
 * has bypassed the log and replaced a range, so that the replay must not put older data there. Used
 * by one thread.
 */
final class OverwriteNotices {

  private record Unit(VolumeId lineage, long number) {}

  private record Notice(long number, LogRecord range) {}

  private final Map<Unit, List<Notice>> notices = new HashMap<>();

  void add(long number, LogRecord notice) {
    notices
        .computeIfAbsent(new Unit(notice.lineage(), notice.unit()), first -> new ArrayList<>())
        .add(new Notice(number, notice));
  }

  /** The parts of the write with this number that no later notice covers. */
  List<LogRecord> remainsOf(long number, LogRecord write) {
    BitSet kept = new BitSet();
    kept.set(0, write.length());
    for (Notice notice : notices.getOrDefault(new Unit(write.lineage(), write.unit()), List.of())) {
      LogRecord range = notice.range;
      if (notice.number > number && write.overlaps(range.unit(), range.offset(), range.length())) {
        int from = range.offset() - write.offset();
        kept.clear(Math.max(0, from), from + range.length());
      }
    }
    List<LogRecord> parts = new ArrayList<>();
    for (int from = kept.nextSetBit(0); from >= 0; ) {
      int to = kept.nextClearBit(from);
      parts.add(write.part(from, to));
      from = kept.nextSetBit(to);
    }
    return parts;
  }
}
