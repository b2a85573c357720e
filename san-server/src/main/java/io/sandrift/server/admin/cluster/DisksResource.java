package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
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
import io.sandrift.server.disks.DiskStatus;
import io.sandrift.server.store.file.StoreException;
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
    peers.serve(TOPIC, (from, question) -> answer(question));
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
    exchange.answer(
        Json.MAPPER.valueToTree(disks.needsOf(server, isRunning, isRemoved.test(server))));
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
    List<String> troubles = new ArrayList<>();
    for (JsonNode view :
        disks.ofAllServers().isEmpty() ? List.<JsonNode>of() : all().path("disks")) {
      DiskStatus disk = Json.MAPPER.convertValue(view, DiskStatus.class);
      if (disk.lacksCopies() && servers.contains(new ServerId(disk.server()))) {
        troubles.add(disk.trouble());
      }
    }
    return troubles;
  }

  private JsonNode all() {
    List<ServerId> running = status.running();
    Map<String, JsonNode> byServer = new TreeMap<>();
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode all = answer.putArray("disks");
    Map<ServerId, PeerQueries.Reply> replies =
        peers.askAll(running, TOPIC, order("list"), UsageQuery.TIMEOUT);
    disks.ofAllServers().forEach((server, list) -> byServer.put(server, unknown(server, list)));
    byServer.keySet().removeIf(server -> isRemoved.test(new ServerId(server)));
    replies.forEach(
        (server, reply) -> {
          if (reply.view() != null) {
            byServer.put(server.value(), reply.view().path("disks"));
          }
        });
    byServer.values().forEach(its -> its.forEach(all::add));
    answer.putArray("classes").addAll(byClass(all));
    return answer.set("missing", GatheredReplies.from(replies).missing());
  }

  /**
   * Sums up space by disk class. A disk that accepts no new copies contributes only its used space
   * as capacity. Space held by the trash counts as free.
   */
  private static Collection<ObjectNode> byClass(JsonNode disks) {
    Map<String, ObjectNode> sums = new TreeMap<>(DiskClass.FASTEST_FIRST);
    for (JsonNode disk : disks) {
      long used = Math.max(0, disk.path("usedBytes").asLong() - disk.path("trashBytes").asLong());
      long capacity =
          disk.path("state").asText().equals("ok") ? disk.path("capacityBytes").asLong() : used;
      if (disk.has("diskClass") && capacity > 0) {
        ObjectNode sum =
            sums.computeIfAbsent(
                disk.path("diskClass").asText(),
                name -> JsonNodeFactory.instance.objectNode().put("diskClass", name));
        sum.put("capacityBytes", sum.path("capacityBytes").asLong() + capacity)
            .put("usedBytes", sum.path("usedBytes").asLong() + used);
      }
    }
    return sums.values();
  }

  private static JsonNode unknown(String server, DiskList list) {
    return Json.MAPPER.valueToTree(
        list.disks().stream()
            .map(
                disk ->
                    new DiskStatus(
                        server,
                        disk.name(),
                        disk.path(),
                        DiskStatus.State.UNKNOWN,
                        "its server doesn't answer",
                        0,
                        0,
                        0,
                        0,
                        disk.diskClass(),
                        0,
                        null,
                        disk.drives(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null))
            .toList());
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

  private JsonNode answer(JsonNode order) {
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    String name = order.path("name").asText();
    if (order.has("name") && !disks.has(name)) {
      throw new Problem(
          404,
          "there is no disk '%s:%s'; 'sandrift disk list' shows them"
              .formatted(status.self().id(), Exchange.shortened(name)));
    }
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
            answer.set(
                "lostVolumes",
                Views.names(disks.remove(name, order.path("acceptLoss").asBoolean())));
        default -> {}
      }
    } catch (DiskRefusal | StoreException e) {
      throw refused(String.valueOf(e.getMessage()));
    } catch (IOException | UncheckedIOException e) {
      throw refused("a disk can't be used (" + e + "); check it and its owner, then repeat");
    } catch (CatalogException e) {
      throw Problem.of(e);
    }
    return answer.set("disks", Json.MAPPER.valueToTree(disks.statuses()));
  }

  private static Problem refused(String why) {
    return new Problem(409, "disk-refused", why);
  }
}
