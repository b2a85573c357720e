package io.sandrift.volume.api.cluster;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a running server has registered about itself in ZooKeeper.
 *
 * @param zone null if it is in none
 * @param peer its address for other servers
 * @param admin the address of its admin API
 */
public record Registration(
    List<String> portals,
    @Nullable String zone,
    String peer,
    String admin,
    String version,
    Instant started) {}
