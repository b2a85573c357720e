package io.sandrift.server.store.logged;

import io.sandrift.server.store.log.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writes to one lineage (a volume with its snapshots and clones) that are in the write
 * log, and that a replay of the log would repeat after a crash of the process. The replay would
 * undo a later change that bypasses the log and overlaps one of them. So before such a change is
 * acknowledged, the log needs an overwrite notice, a record that makes the replay skip that range.
 * Guarded by the {@link LineageLog}.
 */
final class ReplayedWrites {

  /** A write, and the last durable notice that overlaps it. */
  static final class Entry {
    private final LoggedWrite write;
    private @Nullable LogRecord notice;

    private Entry(LoggedWrite write) {
      this.write = write;
    }

    /** Repeated overwrites of one block need only one notice. */
    private boolean wouldUndo(LogRecord change) {
      LogRecord record = write.record();
      int from = Math.max(record.offset(), change.offset());
      int to = Math.min(record.offset() + record.length(), change.offset() + change.length());
      return from < to
          && (notice == null || from < notice.offset() || to > notice.offset() + notice.length());
    }

    /** To be called once the notice is durable. */
    void noteCovered(LogRecord durable) {
      notice = durable;
    }
  }

  private final Map<Long, List<Entry>> byUnit = new HashMap<>();

  void add(LoggedWrite write) {
    byUnit
        .computeIfAbsent(write.record().unit(), first -> new ArrayList<>(2))
        .add(new Entry(write));
  }

  /** For a record that is retired or revoked. */
  void remove(LoggedWrite write) {
    List<Entry> entries = byUnit.get(write.record().unit());
    for (int i = 0; entries != null && i < entries.size(); i++) {
      if (entries.get(i).write.equals(write)) {
        entries.remove(i);
        if (entries.isEmpty()) {
          byUnit.remove(write.record().unit());
        }
        return;
      }
    }
  }

  /** The writes whose replay would undo a part of a change. */
  List<Entry> undoing(LogRecord change) {
    List<Entry> entries = byUnit.get(change.unit());
    return entries == null
        ? List.of()
        : entries.stream().filter(entry -> entry.wouldUndo(change)).toList();
  }
}
