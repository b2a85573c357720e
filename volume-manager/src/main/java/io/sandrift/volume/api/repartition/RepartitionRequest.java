package io.sandrift.volume.api.repartition;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Schema;
import java.util.List;

/**
 * What a repartition plan is to achieve.
 *
 * @param add the servers that get partitions
 * @param remove the servers that give theirs away
 * @param volumes empty means all
 */
public record RepartitionRequest(
    List<String> add,
    List<String> remove,
    @Schema(values = {"none", "capacity", "load"}) @Default("none") String rebalance,
    List<String> volumes)
    implements ApiRequest {}
