package io.sandrift.volume.api.monitoring;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The load of all servers, as one server sees it.
 *
 * @param mean the mean pressure of the servers that are alive
 * @param imbalance the largest pressure divided by the mean; 1 is balanced
 * @param nodes null in the event {@code load}
 */
public record LoadView(
    Instant at,
    double mean,
    double max,
    double imbalance,
    List<ServerLoadView> servers,
    @Nullable List<NodeLoadView> nodes) {}
