package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.scsi.task.NexusId;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The server's sessions by TSIH (RFC 7143 clause 4.4.3). Safe for all threads. */
final class SessionRegistry {

  private static final int LAST_TSIH = 0xffff;

  private final Map<Integer, Session> sessions = new LinkedHashMap<>();

  /** All but discovery sessions, by the target's name. */
  private final Map<String, Map<NexusId, Session>> byTarget = new HashMap<>();

  /** The address of each initiator that holds a session slot. */
  private final Map<Integer, InetAddress> clients = new HashMap<>();

  private final AddressQuota quota;
  private int lastTsih;

  /**
   * @param quota for all but discovery sessions, whose number is limited elsewhere
   */
  SessionRegistry(AddressQuota quota) {
    this.quota = quota;
  }

  /** A TSIH that no session has, 1 to 65535; 0 when there is none. */
  synchronized int freeTsih() {
    if (sessions.size() >= LAST_TSIH) {
      return 0;
    }
    do {
      lastTsih = lastTsih == LAST_TSIH ? 1 : lastTsih + 1;
    } while (sessions.containsKey(lastTsih));
    return lastTsih;
  }

  /** Whether a client of that address may have another session, discovery aside. */
  boolean hasSlot(InetAddress client) {
    return quota.hasSlot(client);
  }

  /**
   * Registers a session. Fails if the session that it reinstates still exists, the limit is
   * reached, or its TSIH is taken.
   *
   * @param client the initiator's address
   */
  synchronized boolean enter(Session session, InetAddress client) {
    int tsih = session.identity().tsih();
    if (sessions.containsKey(tsih) || reinstatedBy(session.identity()) != null) {
      return false;
    }
    if (!session.identity().isDiscovery()) {
      if (!quota.take(client)) {
        return false;
      }
      clients.put(tsih, client);
      byTarget
          .computeIfAbsent(session.identity().targetName(), name -> new HashMap<>())
          .put(session.identity().nexusId(), session);
    }
    sessions.put(tsih, session);
    return true;
  }

  synchronized void leave(Session session) {
    int tsih = session.identity().tsih();
    if (sessions.remove(tsih, session)) {
      InetAddress client = clients.remove(tsih);
      if (client != null) {
        quota.leave(client);
        byTarget.computeIfPresent(
            session.identity().targetName(),
            (name, ofTarget) -> {
              ofTarget.remove(session.identity().nexusId());
              return ofTarget.isEmpty() ? null : ofTarget;
            });
      }
    }
  }

  /** The session that a login with this identity reinstates (clause 6.3.5). */
  synchronized @Nullable Session reinstatedBy(SessionIdentity identity) {
    Session found = byTarget.getOrDefault(identity.targetName(), Map.of()).get(identity.nexusId());
    return found != null && found.identity().isReinstatedBy(identity) ? found : null;
  }

  synchronized List<Session> ofTarget(String name) {
    return List.copyOf(byTarget.getOrDefault(name, Map.of()).values());
  }

  synchronized @Nullable Session find(int tsih) {
    return sessions.get(tsih);
  }

  /** All sessions, oldest first. */
  synchronized List<Session> list() {
    return List.copyOf(sessions.values());
  }

  synchronized int size() {
    return sessions.size();
  }

  synchronized int sizeWithoutDiscovery() {
    return clients.size();
  }
}
