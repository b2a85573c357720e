package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.sessions.MoveOperations;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.operations.OperationList;
import io.sandrift.volume.api.operations.OperationView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Serves {@code /v1/operations}: lists long-running work, such as drains, repartition plans and
 * backups, that continues after its request was answered.
 */
public final class OperationsResource implements AdminResource {

  private final List<OperationSource> sources;

  public OperationsResource(
      Repartitioner repartitioner,
      Distribution distribution,
      ServerRemoval removal,
      MoveOperations moves,
      OperationSource clones,
      OperationSource backups) {
    this.sources =
        List.of(
            new PlanOperations(repartitioner),
            new DrainOperations(distribution),
            removal,
            moves,
            clones,
            backups);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("operations", Operation.ROOT)
        .get(Operation.ROOT, Role.VIEWER, this::list)
        .get(Operation.ROOT + "/{id}", Role.VIEWER, this::show);
  }

  private void list(Exchange exchange) {
    String kind = exchange.parameter("kind").orElse("");
    String state = exchange.parameter("state").orElse("");
    List<OperationView> found = new ArrayList<>();
    List<MissingServer> missing = new ArrayList<>();
    for (OperationSource source : sources) {
      if (kind.isEmpty() || kind.equals(source.kind())) {
        OperationSource.Listing known = source.list();
        found.addAll(known.operations());
        missing.addAll(known.missing());
      }
    }
    List<OperationView> shown =
        found.stream()
            .filter(each -> state.isEmpty() || each.state().text().equals(state))
            .sorted(Comparator.comparing(OperationsResource::started).reversed())
            .toList();
    exchange.answer(new OperationList(shown, missing));
  }

  private void show(Exchange exchange) {
    String id = exchange.path("id");
    for (OperationSource source : sources) {
      if (id.startsWith(source.kind() + "-")) {
        OperationSource.Listing known = source.find(id);
        for (OperationView operation : known.operations()) {
          if (operation.id().equals(id)) {
            exchange.answer(operation);
            return;
          }
        }
        if (!known.missing().isEmpty()) {
          throw new Problem(
              504,
              "server-silent",
              "nobody who answers knows of operation '"
                  + Exchange.shortened(id)
                  + "', and not all do: "
                  + known.missing().get(0).reason());
        }
      }
    }
    throw new Problem(
        404,
        "there is no operation '"
            + Exchange.shortened(id)
            + "'; 'sandrift operation list' shows those that are known");
  }

  private static Instant started(OperationView operation) {
    return Objects.requireNonNullElse(operation.started(), Instant.MIN);
  }
}
