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
 * Limits the number of short-lived connections (unfinished logins, or discovery sessions), and
 * evicts idle ones to admit new ones. Safe for all threads.
 *
 * <p>When all slots are taken, a new connection evicts an old one: of the address with the most
 * slots, the connection that has been idle longest. A connection that waits for this server's
 * response is never evicted.
 */
final class ConnectionSlots {

  private final IntSupplier limit;
  private final Predicate<InetAddress> isShared;
  private final Map<InetAddress, AddressGroup> groups = new HashMap<>();

  /** The addresses with idle connections, in eviction order. */
  private final NavigableSet<AddressGroup> evictable =
      new TreeSet<>(
          Comparator.comparingInt(AddressGroup::weight)
              .reversed()
              .thenComparingLong(group -> group.silentLongest().silentSince));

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
  private static final class AddressGroup {
    private final Set<Slot> silent = new LinkedHashSet<>();
    private int size;
    private boolean isShared;

    int weight() {
      return isShared ? 0 : size;
    }

    Slot silentLongest() {
      return silent.iterator().next();
    }
  }

  /** The slot that one connection holds. */
  final class Slot {
    private final InetAddress address;
    private final Runnable eviction;
    private State state = State.OUTSIDE;
    private long silentSince;

    private Slot(InetAddress address, Runnable eviction) {
      this.address = address;
      this.eviction = eviction;
    }

    /** The connection has sent a request, and waits for the response. */
    void requestReceived() {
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
  @Nullable Slot enter(InetAddress address, Runnable eviction) {
    Slot evicted = null;
    Slot slot = new Slot(address, eviction);
    int maxSlots = limit.getAsInt();
    synchronized (this) {
      if (size >= maxSlots) {
        if (evictable.isEmpty()) {
          return null;
        }
        evicted = evictable.first().silentLongest();
        evicted.leave();
      }
      transition(slot, State.SILENT);
    }
    if (evicted != null) {
      evicted.eviction.run();
    }
    return slot;
  }

  private void transition(Slot slot, State next) {
    AddressGroup group = groups.computeIfAbsent(slot.address, address -> new AddressGroup());
    // Taken out while its sort key changes.
    if (!group.silent.isEmpty()) {
      evictable.remove(group);
    }
    int growth = (slot.state == State.OUTSIDE ? 1 : 0) - (next == State.OUTSIDE ? 1 : 0);
    size += growth;
    group.size += growth;
    group.isShared = isShared.test(slot.address);
    group.silent.remove(slot);
    slot.state = next;
    if (next == State.SILENT) {
      slot.silentSince = ++sequence;
      group.silent.add(slot);
    }
    if (group.size == 0) {
      groups.remove(slot.address);
    } else if (!group.silent.isEmpty()) {
      evictable.add(group);
    }
  }
}
