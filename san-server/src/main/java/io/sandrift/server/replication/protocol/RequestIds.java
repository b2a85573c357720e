package io.sandrift.server.replication.protocol;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the most recent at-most-once requests (such as COMPARE AND WRITE) that a replica has
 * executed for each nexus (host session), so that a retry doesn't run twice. The ids are replicated
 * with the writes, so a new primary knows them too.
 */
public final class RequestIds {

  /**
   * The request ids that one replica sends to another.
   *
   * @param since the epoch from which the list is complete
   */
  public record Known(long since, List<RequestId> ids) {}

  /** A nexus has no more requests than this in flight. */
  static final int EACH = 64;

  /** Beyond this many nexuses, the least recently used one is forgotten. */
  static final int NEXUSES = 1024;

  private final Map<String, Set<RequestId>> byNexus = new LinkedHashMap<>(16, 0.75f, true);

  private long since;

  void add(RequestId id) {
    Set<RequestId> ids = byNexus.computeIfAbsent(id.nexus(), nexus -> new LinkedHashSet<>());
    ids.add(id);
    if (ids.size() > EACH) {
      ids.remove(ids.iterator().next());
    }
    if (byNexus.size() > NEXUSES) {
      byNexus.remove(byNexus.keySet().iterator().next());
    }
  }

  boolean contains(RequestId id) {
    Set<RequestId> ids = byNexus.get(id.nexus());
    return ids != null && ids.contains(id);
  }

  /**
   * Whether a request that was first sent at this epoch would be known if it had been carried out.
   */
  boolean reachesBackTo(long epoch) {
    return since <= epoch;
  }

  /** This server becomes primary, and knows no earlier requests. */
  void beginAt(long epoch) {
    byNexus.clear();
    since = epoch;
  }

  /** Returns the ids to send to a resyncing replica, the oldest first. */
  Known known() {
    List<RequestId> all = new ArrayList<>();
    byNexus.values().forEach(all::addAll);
    return new Known(since, all);
  }

  /** Adds the ids that the primary knows to those that it has sent since. */
  void add(Known known) {
    since = known.since();
    known.ids().forEach(this::add);
  }
}
