package io.sandrift.server.distribution;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;

/**
 * A bounded in-memory log of the latest {@link Assignment}s that this server decided or carried
 * out. The oldest are dropped first. Thread-safe.
 */
final class AssignmentLog {

  private final int limit;

  /** Newest last. */
  @SuppressWarnings("JdkObsolete") // drops its first entry cheaply, and can replace one
  private final LinkedList<Assignment> entries = new LinkedList<>();

  /** Decisions for sessions that haven't started yet, by session. */
  private final Map<String, Assignment> expected = BoundedMaps.map();

  /**
   * @param limit how many are kept, 1 or more
   */
  AssignmentLog(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("a log of " + limit + " entries");
    }
    this.limit = limit;
  }

  /**
   * Holds a decision until its session begins, because the login may still be refused or never
   * finish.
   */
  synchronized void expect(Assignment entry) {
    expected.put(entry.session(), entry);
  }

  /** A session has started somewhere: logs this server's pending decision for it, if any. */
  synchronized void began(String session) {
    Assignment entry = expected.remove(session);
    if (entry != null) {
      add(entry);
    }
  }

  synchronized void add(Assignment entry) {
    if (entries.size() == limit) {
      entries.removeFirst();
    }
    entries.addLast(entry);
  }

  /** Replaces an entry's {@link Assignment#numbers}, unless the entry has been dropped. */
  synchronized void replaceNumbers(Assignment entry, Map<String, Double> numbers) {
    int index = entries.lastIndexOf(entry);
    if (index >= 0) {
      entries.set(
          index,
          new Assignment(
              entry.atMillis(),
              entry.kind(),
              entry.session(),
              entry.client(),
              entry.volume(),
              entry.service(),
              entry.from(),
              entry.to(),
              entry.policy(),
              entry.by(),
              entry.reason(),
              numbers,
              entry.trace()));
    }
  }

  /**
   * Returns the decisions, newest first.
   *
   * @param session a session's id, or empty for all sessions
   */
  synchronized List<Assignment> newest(String session, int maxEntries) {
    List<Assignment> found = new ArrayList<>();
    for (Iterator<Assignment> each = entries.descendingIterator();
        each.hasNext() && found.size() < maxEntries; ) {
      Assignment entry = each.next();
      if (session.isEmpty() || entry.session().equals(session)) {
        found.add(entry);
      }
    }
    return found;
  }
}
