package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.disks.DiskRefusal;
import io.sandrift.server.disks.DiskService;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.disks.DisksView.ClassSpace;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DiskClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Serves {@code /v1/disks}: lists, adds, drains and removes the disks of all servers. A change is
 * forwarded to the server that owns the disk.
 */
public final class DisksResource implements AdminResource {
  private static final String PATH = "/v1/disks";
  private static final String ONE = PATH + "/{server}/{name}";
  private static final String TOPIC = "admin.disks";
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(25);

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
    peers.serve(TOPIC, (from, question) -> AnswerJson.write(answer(question)));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("disks", PATH)
        .get(PATH, Role.VIEWER, this::list)
        .get(PATH + "/needs", Role.ADMIN, this::needs)
        .post(PATH, Role.ADMIN, this::add)
        .post(ONE + "/drain", Role.OPERATOR, exchange -> change(exchange, order("drain")))
        .post(ONE + "/undrain", Role.OPERATOR, this::undrain)
        .post(ONE + "/class", Role.ADMIN, this::setClass)
        .post(ONE + "/remove", Role.ADMIN, this::remove);
  }

  private static ObjectNode order(String action) {
    return JsonNodeFactory.instance.objectNode().put("action", action);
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
    boolean allowsPlain =
        exchange.hasBody() && exchange.body("allowPlain").bool("allowPlain", false);
    if (allowsPlain && !exchange.caller().role().covers(Role.ADMIN)) {
      throw new Problem(403, "only an admin may let a disk take copies without encryption");
    }
    change(exchange, order("undrain").put("allowPlain", allowsPlain));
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
    Map<ServerId, PeerQueries.Reply> replies =
        peers.askAll(status.running(), TOPIC, order("list"), UsageQuery.TIMEOUT);
    Map<String, List<DiskView>> byServer = new TreeMap<>();
    disks.ofAllServers().forEach((server, list) -> byServer.put(server, unknown(server, list)));
    byServer.keySet().removeIf(server -> isRemoved.test(new ServerId(server)));
    replies.forEach(
        (server, reply) -> {
          if (reply.view() != null) {
            byServer.put(
                server.value(), GatheredReplies.read(reply.view(), DisksView.class).disks());
          }
        });
    List<DiskView> all = byServer.values().stream().flatMap(List::stream).toList();
    return new DisksView(null, all, byClass(all), GatheredReplies.from(replies).missingServers());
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
    RequestBody body = exchange.body("server", "paths", "directory", "diskClass", "allowPlain");
    List<String> paths = body.texts("paths");
    if (paths.isEmpty()
        || !paths.stream().allMatch(path -> path.startsWith("/") && path.indexOf(0) < 0)) {
      throw new Problem(422, "paths must name at least one mount point, and begin with '/'");
    }
    ObjectNode order =
        order("add")
            .put("directory", body.bool("directory", false))
            .put("allowPlain", body.bool("allowPlain", false))
            .set("paths", Views.names(paths));
    if (body.has("diskClass")) {
      order.put("diskClass", diskClass(body));
    }
    exchange.answer(
        peers.ask(
            running(body.text("server", status.self().id().value())),
            TOPIC,
            order,
            CHANGE_TIMEOUT));
  }

  private void setClass(Exchange exchange) {
    change(exchange, order("class").put("diskClass", diskClass(exchange.body("diskClass"))));
  }

  private String diskClass(RequestBody body) {
    return Problem.checked(422, () -> DiskClass.parse(body.text("diskClass")));
  }

  private void remove(Exchange exchange) {
    change(
        exchange,
        order("remove").put("acceptLoss", exchange.body("acceptLoss").bool("acceptLoss", false)));
  }

  private void change(Exchange exchange, ObjectNode order) {
    exchange.answer(
        peers.ask(
            running(exchange.path("server")),
            TOPIC,
            order.put("name", exchange.path("name")),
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

  private DisksView answer(JsonNode order) {
    String name = order.path("name").asText();
    if (order.has("name") && !disks.has(name)) {
      throw new Problem(
          404,
          "there is no disk '%s:%s'; 'sandrift disk list' shows them"
              .formatted(status.self().id(), Exchange.shortened(name)));
    }
    List<String> lostVolumes = null;
    try {
      switch (order.path("action").asText()) {
        case "add" -> {
          List<Path> paths = new ArrayList<>();
          order.path("paths").forEach(path -> paths.add(Path.of(path.asText())));
          disks.add(
              paths,
              order.path("directory").asBoolean(),
              order.path("diskClass").textValue(),
              order.path("allowPlain").asBoolean());
        }
        case "class" -> disks.setClass(name, order.path("diskClass").asText());
        case "drain" -> disks.drain(name);
        case "undrain" -> disks.undrain(name, order.path("allowPlain").asBoolean());
        case "remove" ->
            lostVolumes =
                disks.remove(name, order.path("acceptLoss").asBoolean()).stream()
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
