package io.sandrift.server.iscsi;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of short-lived connections (unfinished logins, or discovery sessions), and evicts idle ones to admit new ones. Safe for all threads.
 *
 * <p>When all slots are taken, a new connection evicts an old one: of the address with the most slots, the connection that has been idle longest. A connection that waits for this server's response is never evicted.
 */
final class ConnectionSlots {

  private final IntSupplier limit;
  private final Predicate<InetAddress> isShared;
  private final Map<InetAddress, Party> parties = new HashMap<>();

  /** The addresses with idle connections, in eviction order. */
  private final NavigableSet<Party> evictable =
      new TreeSet<>(
          Comparator.comparingInt(Party::weight)
              .reversed()
              .thenComparingLong(party -> party.silentLongest().silentSince));

  private int size;
  private long sequence;

  /**
   * @param isShared whether many clients have that address, so that their number doesn't count
   */
  ConnectionSlots(int limit, Predicate<InetAddress> isShared) {
    this(() -> limit, isShared);
  }

  /**
   * @param limit asked at each arrival
   */
  ConnectionSlots(IntSupplier limit, Predicate<InetAddress> isShared) {
    this.limit = limit;
    this.isShared = isShared;
  }

  private enum State {
    OUTSIDE,
    SILENT,
    WAITING
  }

  /** The connections from one address. */
  private static final class Party {
    private final Set<Guest> silent = new LinkedHashSet<>();
    private int size;
    private boolean isShared;

    int weight() {
      return isShared ? 0 : size;
    }

    Guest silentLongest() {
      return silent.iterator().next();
    }
  }

  /** The slot that one connection holds. */
  final class Guest {
    private final InetAddress address;
    private final Runnable eviction;
    private State state = State.OUTSIDE;
    private long silentSince;

    private Guest(InetAddress address, Runnable eviction) {
      this.address = address;
      this.eviction = eviction;
    }

    /** The connection has sent a request, and waits for the response. */
    void attend() {
      become(State.WAITING);
    }

    /** The connection has its response, and counts as idle from now on. */
    void answered() {
      become(State.SILENT);
    }

    /** Releases the slot. May be called twice. */
    void leave() {
      become(State.OUTSIDE);
    }

    private void become(State next) {
      synchronized (ConnectionSlots.this) {
        if (state != State.OUTSIDE) {
          transition(this, next);
        }
      }
    }
  }

  /**
   * Takes a slot.
   *
   * @param eviction called on the thread of the connection that takes the slot over
   * @return null if all slots are taken by connections that wait for this server
   */
  @Nullable Guest enter(InetAddress address, Runnable eviction) {
    Guest evicted = null;
    Guest guest = new Guest(address, eviction);
    int places = limit.getAsInt();
    synchronized (this) {
      if (size >= places) {
        if (evictable.isEmpty()) {
          return null;
        }
        evicted = evictable.first().silentLongest();
        evicted.leave();
      }
      transition(guest, State.SILENT);
    }
    if (evicted != null) {
      evicted.eviction.run();
    }
    return guest;
  }

  private void transition(Guest guest, State next) {
    Party party = parties.computeIfAbsent(guest.address, address -> new Party());
    // Taken out while its sort key changes.
    if (!party.silent.isEmpty()) {
      evictable.remove(party);
    }
    int growth = (guest.state == State.OUTSIDE ? 1 : 0) - (next == State.OUTSIDE ? 1 : 0);
    size += growth;
    party.size += growth;
    party.isShared = isShared.test(guest.address);
    party.silent.remove(guest);
    guest.state = next;
    if (next == State.SILENT) {
      guest.silentSince = ++sequence;
      party.silent.add(guest);
    }
    if (party.size == 0) {
      parties.remove(guest.address);
    } else if (!party.silent.isEmpty()) {
      evictable.add(party);
    }
  }
}
