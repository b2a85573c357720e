package io.sandrift.deploy.csi.controller;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.CsiNames;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.volumes.QuotaView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The CSI controller's client for the REST API of one Sandrift cluster. It tries the servers one
 * after another until one answers, which is safe because all the driver's requests are idempotent.
 * Failures are {@link CsiException}s. Safe for all threads.
 */
public final class ClusterApiClient {

  /**
   * Longer than a fence takes, and short enough to try another server within a sidecar's minute.
   */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(25);

  private final List<AdminClient> servers;
  private final Set<AdminClient> verified = ConcurrentHashMap.newKeySet();
  private final AtomicReference<String> id;
  private final String prefix;
  private volatile int preferred;
  private volatile String tokenPrefix = "";

  /**
   * @param id the cluster's; empty to take that of the first server that answers
   * @param prefix begins the names of the volumes that the driver makes
   */
  public ClusterApiClient(List<AdminClient> servers, String id, String prefix) {
    this.prefix = prefix;
    this.servers = servers.stream().map(server -> server.withTimeout(RESPONSE_TIMEOUT)).toList();
    this.id = new AtomicReference<>(id);
  }

  /** Returns the answer; empty for 404. */
  public static <T> Optional<T> ifFound(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (CsiException refusal) {
      if (refusal.code() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw refusal;
    }
  }

  /** The path of a volume. An id that is no name is not found, and never reaches the API. */
  static String volume(String id) {
    if (!CsiNames.isValid(CsiException.require(id, "volume id"))) {
      throw CsiException.notFound("there is no volume '" + id + "'");
    }
    return "/v1/volumes/" + id;
  }

  static String snapshot(String id) {
    String[] parts = CsiException.require(id, "snapshot id").split(":", -1);
    if (parts.length != 2
        || !CsiNames.isValid(CsiNames.beforeDeletion(parts[0]))
        || !CsiNames.isValid(parts[1])) {
      throw CsiException.notFound("there is no snapshot '" + id + "'");
    }
    return "/v1/snapshots/" + id;
  }

  /**
   * Rejects a volume outside the token's prefix. The API reports it as not found, which must not be
   * taken for a successful fence.
   */
  void requireVisible(String volume) {
    if (!volume.startsWith(tokenPrefix)) {
      throw CsiException.precondition(
          "the driver's token is bound to '%s', so volume '%s' can't be fenced; give the driver its former token"
              .formatted(tokenPrefix, volume));
    }
  }

  public <T extends Record> T get(String path, Class<T> type) {
    return ask(server -> server.get(path, type)).value();
  }

  <T extends Record> T list(String path, String field, Class<T> type) {
    return ask(server -> server.list(path, field, type)).value();
  }

  JsonNode post(String path, ApiRequest body) {
    return ask(server -> server.post(path, body));
  }

  <T extends Record> T post(String path, ApiRequest body, Class<T> type) {
    return ask(server -> server.post(path, body, type)).value();
  }

  JsonNode put(String path, ApiRequest body) {
    return ask(server -> server.put(path, body));
  }

  <T extends Record> T put(String path, ApiRequest body, Class<T> type) {
    return ask(server -> server.put(path, body, type)).value();
  }

  JsonNode delete(String path) {
    return ask(server -> server.delete(path));
  }

  private <T> T ask(Function<AdminClient, T> request) {
    int first = preferred;
    List<String> failures = new ArrayList<>();
    for (int tried = 0; tried < servers.size(); tried++) {
      int index = (first + tried) % servers.size();
      try {
        T answer = request.apply(verified(servers.get(index)));
        preferred = index;
        return answer;
      } catch (CommandFailure failure) {
        if (!isOfThisServer(failure)) {
          throw refusal(failure);
        }
        // The message of a failed connection has advice for the command line.
        Throwable told = failure.getCause() instanceof IOException cause ? cause : failure;
        failures.add(servers.get(index) + ": " + told.getMessage());
      }
    }
    throw CsiException.unavailable(
        "no Sandrift server can be used; check the servers, the chart's addresses, and authority.pem in its Secret. Mounted volumes keep working. "
            + String.join("; ", failures));
  }

  private static CsiException refusal(CommandFailure failure) {
    Status.Code code = code(failure);
    return new CsiException(
        code,
        failure.getMessage()
            + (code == Status.Code.UNAUTHENTICATED
                ? "; put a valid token into the driver's Secret, and restart its controller"
                : ""));
  }

  /**
   * Checks once that the server belongs to the right cluster. Another cluster would answer a
   * deletion or a fence with 404, which counts as success.
   */
  private AdminClient verified(AdminClient server) {
    if (!verified.contains(server)) {
      QuotaView quota;
      try {
        quota = server.get("/v1/quota", QuotaView.class).value();
      } catch (CommandFailure failure) {
        throw failure.exitCode() == ExitCode.NOT_FOUND
            ? new CommandFailure(
                ExitCode.UNREACHABLE,
                "it is no Sandrift server with attachments; check the address, or upgrade it")
            : failure;
      }
      String theirs = Objects.requireNonNullElse(quota.clusterId(), "");
      id.compareAndSet("", theirs);
      if (!theirs.equals(id.get())) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE,
            "it belongs to cluster "
                + theirs
                + ", and not to "
                + id.get()
                + "; correct the driver's addresses");
      }
      tokenPrefix = quota.bound() == null ? "" : quota.bound().prefix();
      if (!prefix.startsWith(tokenPrefix)) {
        throw CsiException.precondition(
            "the driver's token is bound to '%s', and its prefix is '%s'; make them the same"
                .formatted(tokenPrefix, prefix));
      }
      verified.add(server);
    }
    return server;
  }

  private static boolean isOfThisServer(CommandFailure failure) {
    return failure.exitCode() == ExitCode.UNREACHABLE
        || (failure.getCause() instanceof AdminClient.Refused refused
            && Set.of("zookeeper-away", "catalog-outdated").contains(refused.type()));
  }

  private static Status.Code code(CommandFailure failure) {
    if (!(failure.getCause() instanceof AdminClient.Refused refused)) {
      return Status.Code.UNAVAILABLE;
    }
    return switch (refused.type()) {
      case "volume-differs", "volume-exists", "snapshot-exists", "attachment-differs" ->
          Status.Code.ALREADY_EXISTS;
      // The token covers all volumes that the driver makes, so this id is none of them.
      case "out-of-scope" -> Status.Code.NOT_FOUND;
      // Kubernetes is to keep trying until the cluster's operator has removed the cause.
      case "catalog-refused", "catalog-damaged" -> Status.Code.UNAVAILABLE;
      case "quota-exceeded" -> Status.Code.RESOURCE_EXHAUSTED;
      default ->
          switch (refused.status()) {
            case 400, 422 -> Status.Code.INVALID_ARGUMENT;
            case 401, 429 -> Status.Code.UNAUTHENTICATED;
            case 403 -> Status.Code.PERMISSION_DENIED;
            case 404 -> Status.Code.NOT_FOUND;
            case 409 -> Status.Code.FAILED_PRECONDITION;
            case 507 -> Status.Code.RESOURCE_EXHAUSTED;
            case 503, 504 -> Status.Code.UNAVAILABLE;
            default -> Status.Code.INTERNAL;
          };
    };
  }
}
