package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One server's own record of which server is each service's intake, that is, takes its new clients.
 * An announcement changes an entry, and the new intake's confirmation completes it. Messages of
 * older epochs are ignored. Not thread-safe.
 *
 * <pre>
 *   unknown ──announce(epoch n)──▶ announced n ──confirm(epoch n, by the intake)──▶ confirmed n
 *                                       ▲                                              │
 *                                       └────────── announce(epoch above n) ───────────┘
 * </pre>
 */
public final class IntakeList {

  /**
   * The known intake of one service.
   *
   * @param state the latest announced state
   * @param isConfirmed whether the intake itself has confirmed its role
   */
  public record Entry(IntakeState state, boolean isConfirmed) {}

  private final Map<String, Entry> entries = new TreeMap<>();

  /**
   * Applies an intake message.
   *
   * @return false if the message is a repeat, or older than the known state
   */
  public boolean announce(IntakeState state) {
    Entry known = entries.get(state.service());
    if (known != null && !state.isAfter(known.state())) {
      return false;
    }
    entries.put(state.service(), new Entry(state, false));
    return true;
  }

  /**
   * Applies a server's confirmation that it is the intake.
   *
   * @return whether that server was announced as the intake of that epoch
   */
  public boolean confirm(String service, ServerId by, long epoch) {
    Entry known = entries.get(service);
    if (known == null || known.state().epoch() != epoch || !by.equals(known.state().intake())) {
      return false;
    }
    entries.put(service, new Entry(known.state(), true));
    return true;
  }

  /** Returns the entry of a service. */
  public Optional<Entry> find(String service) {
    return Optional.ofNullable(entries.get(service));
  }
}
