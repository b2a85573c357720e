package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.disks.DiskRefusal;
import io.sandrift.server.disks.DiskService;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.api.disks.DiskAdditionRequest;
import io.sandrift.volume.api.disks.DiskClassRequest;
import io.sandrift.volume.api.disks.DiskRemovalRequest;
import io.sandrift.volume.api.disks.DiskUndrainRequest;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.disks.DisksView.ClassSpace;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DiskClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/disks}: lists, adds, drains and removes the disks of all servers. A change is
 * forwarded to the server that owns the disk.
 */
public final class DisksResource implements AdminResource {
  private static final String PATH = "/v1/disks";
  private static final String ONE = PATH + "/{server}/{name}";
  private static final Topic<Order, DisksView> TOPIC =
      PeerQueries.topic("admin.disks", Order.class, DisksView.class);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(25);

  /**
   * What a server is to do with its disks. Each action has only the arguments that it needs.
   *
   * @param name of the disk
   */
  record Order(
      String action,
      @Nullable Boolean directory,
      @Nullable Boolean allowPlain,
      @Nullable List<String> paths,
      @Nullable String diskClass,
      @Nullable Boolean acceptLoss,
      @Nullable String name) {

    static Order to(String action) {
      return new Order(action, null, null, null, null, null, null);
    }

    Order of(String disk) {
      return new Order(action, directory, allowPlain, paths, diskClass, acceptLoss, disk);
    }
  }

  private final ServerStatus status;
  private final PeerQueries peers;
  private final DiskService disks;
  private final Predicate<ServerId> isRemoved;

  /** Also registers the handler for other servers' queries. */
  public DisksResource(
      ServerStatus status, PeerQueries peers, DiskService disks, Predicate<ServerId> isRemoved) {
    this.isRemoved = isRemoved;
    this.status = status;
    this.peers = peers;
    this.disks = disks;
    peers.serve(TOPIC, (from, question) -> answer(question));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("disks", PATH)
        .get(PATH, Role.VIEWER, this::list)
        .get(PATH + "/needs", Role.ADMIN, this::needs)
        .post(PATH, Role.ADMIN, this::add)
        .post(ONE + "/drain", Role.OPERATOR, exchange -> change(exchange, Order.to("drain")))
        .post(ONE + "/undrain", Role.OPERATOR, this::undrain)
        .post(ONE + "/class", Role.ADMIN, this::setClass)
        .post(ONE + "/remove", Role.ADMIN, this::remove);
  }

  private void list(Exchange exchange) {
    exchange.answer(all());
  }

  private void needs(Exchange exchange) {
    ServerId server =
        Problem.checked(
            422, () -> exchange.parameter("server").map(ServerId::new).orElse(status.self().id()));
    boolean isRunning = status.running().contains(server);
    exchange.answer(disks.needsOf(server, isRunning, isRemoved.test(server)));
  }

  private void undrain(Exchange exchange) {
    boolean allowsPlain = exchange.optionalBody(DiskUndrainRequest.class).allowPlain();
    if (allowsPlain && !exchange.caller().role().covers(Role.ADMIN)) {
      throw new Problem(403, "only an admin may let a disk take copies without encryption");
    }
    change(exchange, new Order("undrain", null, allowsPlain, null, null, null, null));
  }

  /**
   * The disks of these servers that are missing, hung or failed, in words. Waits for the servers.
   */
  public List<String> troubles(Collection<ServerId> servers) {
    if (disks.ofAllServers().isEmpty()) {
      return List.of();
    }
    return all().disks().stream()
        .filter(disk -> disk.lacksCopies() && servers.contains(new ServerId(disk.server())))
        .map(DiskView::trouble)
        .toList();
  }

  private DisksView all() {
    Map<ServerId, PeerQueries.Reply<DisksView>> replies =
        peers.askAll(status.running(), TOPIC, Order.to("list"), UsageQuery.TIMEOUT);
    Map<String, List<DiskView>> byServer = new TreeMap<>();
    disks.ofAllServers().forEach((server, list) -> byServer.put(server, unknown(server, list)));
    byServer.keySet().removeIf(server -> isRemoved.test(new ServerId(server)));
    replies.forEach(
        (server, reply) -> {
          if (reply.view() != null) {
            byServer.put(server.value(), reply.view().disks());
          }
        });
    List<DiskView> all = byServer.values().stream().flatMap(List::stream).toList();
    return new DisksView(null, all, byClass(all), GatheredReplies.from(replies).missing());
  }

  private static List<ClassSpace> byClass(List<DiskView> disks) {
    Map<String, ClassSpace> sums = new TreeMap<>(DiskClass.FASTEST_FIRST);
    for (DiskView disk : disks) {
      String name = disk.diskClass();
      long used = Math.max(0, disk.usedBytes() - disk.trashBytes());
      long capacity = disk.state().is(DiskView.State.OK) ? disk.capacityBytes() : used;
      if (name != null && capacity > 0) {
        ClassSpace sum = sums.getOrDefault(name, new ClassSpace(name, 0, 0));
        sums.put(
            name, new ClassSpace(name, sum.capacityBytes() + capacity, sum.usedBytes() + used));
      }
    }
    return List.copyOf(sums.values());
  }

  private static List<DiskView> unknown(String server, DiskList list) {
    return list.disks().stream()
        .map(
            disk ->
                DiskView.unknown(server, disk.name(), disk.path(), disk.diskClass(), disk.drives()))
        .toList();
  }

  private void add(Exchange exchange) {
    DiskAdditionRequest body = exchange.body(DiskAdditionRequest.class);
    List<String> paths = body.paths();
    if (paths.isEmpty()
        || !paths.stream().allMatch(path -> path.startsWith("/") && path.indexOf(0) < 0)) {
      throw new Problem(422, "paths must name at least one mount point, and begin with '/'");
    }
    Order order =
        new Order(
            "add",
            body.directory(),
            body.allowPlain(),
            paths,
            body.diskClass() != null ? diskClass(body.diskClass()) : null,
            null,
            null);
    exchange.answer(
        peers.ask(
            running(body.server().orElse(status.self().id().value())),
            TOPIC,
            order,
            CHANGE_TIMEOUT));
  }

  private void setClass(Exchange exchange) {
    change(
        exchange,
        new Order(
            "class",
            null,
            null,
            null,
            diskClass(exchange.body(DiskClassRequest.class).diskClass()),
            null,
            null));
  }

  private static String diskClass(String name) {
    return Problem.checked(422, () -> DiskClass.parse(name));
  }

  private void remove(Exchange exchange) {
    boolean acceptsLoss = exchange.body(DiskRemovalRequest.class).acceptLoss();
    change(exchange, new Order("remove", null, null, null, null, acceptsLoss, null));
  }

  private void change(Exchange exchange, Order order) {
    exchange.answer(
        peers.ask(
            running(exchange.path("server")),
            TOPIC,
            order.of(exchange.path("name")),
            CHANGE_TIMEOUT));
  }

  private ServerId running(String server) {
    return status.running().stream()
        .filter(id -> id.value().equals(server))
        .findAny()
        .orElseThrow(
            () ->
                new Problem(
                    404,
                    "no server '"
                        + Exchange.shortened(server)
                        + "' is running; 'sandrift server list' shows them"));
  }

  private DisksView answer(Order order) {
    String name = Objects.requireNonNullElse(order.name(), "");
    boolean allowsPlain = Boolean.TRUE.equals(order.allowPlain());
    if (order.name() != null && !disks.has(name)) {
      throw new Problem(
          404,
          "there is no disk '%s:%s'; 'sandrift disk list' shows them"
              .formatted(status.self().id(), Exchange.shortened(name)));
    }
    List<String> lostVolumes = null;
    try {
      switch (order.action()) {
        case "add" ->
            disks.add(
                Objects.requireNonNull(order.paths()).stream().map(Path::of).toList(),
                Boolean.TRUE.equals(order.directory()),
                order.diskClass(),
                allowsPlain);
        case "class" -> disks.setClass(name, Objects.requireNonNull(order.diskClass()));
        case "drain" -> disks.drain(name);
        case "undrain" -> disks.undrain(name, allowsPlain);
        case "remove" ->
            lostVolumes =
                disks.remove(name, Boolean.TRUE.equals(order.acceptLoss())).stream()
                    .map(Object::toString)
                    .toList();
        default -> {}
      }
    } catch (DiskRefusal | StoreException e) {
      throw refused(String.valueOf(e.getMessage()));
    } catch (IOException | UncheckedIOException e) {
      throw refused("a disk can't be used (" + e + "); check it and its owner, then repeat");
    } catch (CatalogException e) {
      throw Problem.of(e);
    }
    return new DisksView(lostVolumes, disks.statuses(), null, null);
  }

  private static Problem refused(String why) {
    return new Problem(409, "disk-refused", why);
  }
}
