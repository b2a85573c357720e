package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.monitoring.alert.Alerts;
import io.sandrift.server.monitoring.alert.StarvedServers;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.catalog.UnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the admin API with this server's status: readiness, space, sessions and damage. The
 * node's thread completes it during startup, and Jetty's threads read it.
 */
final class NodeStatus implements ServerStatus {

  private record Registered(Member self, Membership membership) {}

  private final Disks disks;
  private final ExtentStore store;
  private final LongSupplier trashBytes;
  private final IntSupplier sessions;
  private final Supplier<Optional<String>> isolation;
  private final Supplier<Optional<String>> damage;
  private final Supplier<List<DiskView>> diskStatuses;
  private final Supplier<Optional<Alerts>> alerts;
  private volatile @Nullable Registered registered;

  /**
   * @param sessions counts the sessions of this server
   * @param isolation why this server has isolated itself from hosts, if it has
   */
  NodeStatus(
      Disks disks,
      LongSupplier trashBytes,
      IntSupplier sessions,
      Supplier<Optional<String>> isolation,
      Supplier<Optional<String>> damage,
      Supplier<List<DiskView>> diskStatuses,
      Supplier<Optional<Alerts>> alerts) {
    this.alerts = alerts;
    this.disks = disks;
    this.store = disks.first().store();
    this.trashBytes = trashBytes;
    this.sessions = sessions;
    this.isolation = isolation;
    this.damage = damage;
    this.diskStatuses = diskStatuses;
  }

  /**
   * Status is available from now on. The API listens earlier, because the member record includes
   * its port.
   */
  void registered(Member self, Membership membership) {
    registered = new Registered(self, membership);
  }

  @Override
  public StarvedServers starved() {
    return alerts.get().map(known -> StarvedServers.in(known.open())).orElse(StarvedServers.NONE);
  }

  @Override
  public Set<ServerId> lostWhileStarved() {
    return alerts.get().map(Alerts::lostWhileStarved).orElse(Set.of());
  }

  @Override
  public Member self() {
    return required().self();
  }

  @Override
  public List<Member> members() {
    return required().membership().members();
  }

  @Override
  public int sessions() {
    return sessions.getAsInt();
  }

  @Override
  public StoreSpace store() {
    try {
      StoreUsage usage =
          (disks.hasAdded() ? disks.usage() : store.usage()).less(trashBytes.getAsLong());
      return new StoreSpace(usage.capacity(), usage.allocated());
    } catch (IOException e) {
      throw new UnavailableException("the store's file system doesn't tell its space: " + e, e);
    }
  }

  @Override
  public Optional<String> damage() {
    return damage.get();
  }

  @Override
  public List<String> deadDisks() {
    return diskStatuses.get().stream().filter(DiskView::lacksCopies).map(DiskView::name).toList();
  }

  @Override
  public List<String> diskNotes() {
    return diskStatuses.get().stream().flatMap(disk -> disk.growthNote().stream()).toList();
  }

  @Override
  public List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    if (registered == null) {
      obstacles.add("the server is still starting");
    }
    store.checkFileSystem();
    if (!store.isHealthy()) {
      obstacles.add("the store could not make data durable; check the disk, then restart");
    } else if (store.health().hasFailed()) {
      obstacles.add("the disk or its file system has failed; check them, then restart");
    }
    isolation.get().ifPresent(obstacles::add);
    return obstacles;
  }

  /** A full server stays ready, since hosts must log in to free space. */
  @Override
  public List<String> warnings() {
    return disks.takingCopies().stream()
            .allMatch(disk -> disks.hasAdded() ? disk.usage().free() > 0 : store.hasFreeSpace())
        ? List.of()
        : List.of(
            "the disk is full except for store.reserve: reads continue, and writes that take space are"
                + " refused; delete volumes, run fstrim on the hosts, or enlarge the disk");
  }

  private Registered required() {
    Registered now = registered;
    if (now == null) {
      throw new UnavailableException("the server is still starting; repeat in a moment");
    }
    return now;
  }
}
