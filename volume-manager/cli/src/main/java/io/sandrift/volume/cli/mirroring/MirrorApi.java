package io.sandrift.volume.cli.mirroring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.mirroring.MirrorDrill;
import io.sandrift.volume.mirroring.MirrorList;
import io.sandrift.volume.mirroring.MirrorView;
import io.sandrift.volume.mirroring.PairView;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;

/** The admin API's routes for pairs and mirrors, with typed answers. Safe for all threads. */
final class MirrorApi {

  private static final String MIRRORS = "/v1/mirrors";
  private static final String PAIRS = "/v1/pairs";

  private final AdminClient server;

  MirrorApi(AdminClient server) {
    this.server = server;
  }

  /** A token with which another cluster pairs with this one. */
  record PairToken(String token, Instant expires) {}

  static ObjectNode request() {
    return Json.MAPPER.createObjectNode();
  }

  /** Adds a list to a request, unless it is empty. */
  static ObjectNode with(ObjectNode request, String field, Collection<?> values) {
    values.forEach(value -> request.withArrayProperty(field).add(value.toString()));
    return request;
  }

  PairToken createToken(ObjectNode request) {
    return read(server.post("/v1/pair-tokens", request), PairToken.class);
  }

  /** A new pair, and what couldn't be tested; the warning may be empty. */
  record Paired(PairView pair, String warning) {}

  Paired pair(ObjectNode request) {
    JsonNode answer = server.post(PAIRS, request);
    return new Paired(read(answer, PairView.class), answer.path("warning").asText());
  }

  PairView limit(String pair, ObjectNode limits) {
    return read(server.put(path(PAIRS, pair) + "/limits", limits), PairView.class);
  }

  void unpair(String pair, boolean isForced) {
    server.delete(path(PAIRS, pair) + (isForced ? "?force=true" : ""));
  }

  MirrorList list() {
    return read(server.get(MIRRORS), MirrorList.class);
  }

  /** The mirror, with what this site last heard from the other. */
  MirrorView get(String mirror) {
    return read(server.get(path(MIRRORS, mirror)), MirrorView.class);
  }

  /** The mirror, after the server has asked the other site. */
  MirrorView refresh(String mirror) {
    return read(server.get(path(MIRRORS, mirror) + "?refresh=true"), MirrorView.class);
  }

  MirrorView create(ObjectNode request) {
    return read(server.post(MIRRORS, request), MirrorView.class);
  }

  MirrorView set(String mirror, ObjectNode properties) {
    return read(server.put(path(MIRRORS, mirror) + "/properties", properties), MirrorView.class);
  }

  void delete(String mirror, boolean isForced, boolean deletesPoints) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    if (isForced) {
      query.add("force=true");
    }
    if (deletesPoints) {
      query.add("deletePoints=true");
    }
    server.delete(path(MIRRORS, mirror) + query);
  }

  MirrorView demote(String mirror, boolean isForced) {
    return act(mirror, "demote", request().put("force", isForced));
  }

  MirrorView promote(String mirror, ObjectNode request) {
    return act(mirror, "promote", request);
  }

  MirrorView release(String mirror, List<VolumeName> volumes) {
    return act(mirror, "release", with(request(), "volumes", volumes));
  }

  MirrorView prune(String mirror, String through) {
    return act(mirror, "prune", request().put("through", through));
  }

  MirrorView sync(String mirror) {
    return act(mirror, "sync", request());
  }

  MirrorView verify(String mirror) {
    return act(mirror, "verify", request());
  }

  MirrorView adopt(String mirror) {
    return act(mirror, "adopt", request());
  }

  MirrorDrill test(String mirror, ObjectNode request) {
    return read(server.post(path(MIRRORS, mirror) + "/test", request), MirrorDrill.class);
  }

  private MirrorView act(String mirror, String action, ObjectNode request) {
    return read(server.post(path(MIRRORS, mirror) + "/" + action, request), MirrorView.class);
  }

  private static String path(String collection, String name) {
    // Such a name would address another resource.
    if (name.matches("\\.*")) {
      throw new CommandFailure(
          ExitCode.USAGE, "'" + name + "' is no name; 'sandrift mirror status' lists the names");
    }
    return collection + "/" + ApiPaths.encoded(name);
  }

  private <T> T read(JsonNode answer, Class<T> type) {
    try {
      return Json.read(Json.bytes(answer), type);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "the answer of " + server + " can't be read; use the command of that server's version",
          e);
    }
  }
}
