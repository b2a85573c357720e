package io.sandrift.volume.api.snapshots;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.List;

/** Takes snapshots of one or more volumes at the same moment. */
public record SnapshotRequest(@Schema(required = true) List<String> names, JsonNode labels)
    implements ApiRequest {}
