package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.List;

/** Takes snapshots of one or more volumes at the same moment. */
public record SnapshotRequest(
    @Schema(minItems = 1, uniqueItems = true, ref = "SnapshotName", required = true)
        List<String> names,
    @Schema(ref = "Labels") JsonNode labels)
    implements ApiRequest {}
