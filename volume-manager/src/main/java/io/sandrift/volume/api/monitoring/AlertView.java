package io.sandrift.volume.api.monitoring;

import io.sandrift.volume.api.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An open alert.
 *
 * @param server the server that it concerns; empty for an alert of the cluster
 * @param summary what is wrong, and what to do
 * @param procedure the path of the manual's procedure, at any server
 */
public record AlertView(
    String name,
    @Schema(values = {"warning", "critical"}) String severity,
    String server,
    Instant since,
    String summary,
    @Nullable String procedure) {}
