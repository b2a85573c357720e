package io.sandrift.volume.api;

import com.fasterxml.jackson.databind.JsonNode;

/** Sets and removes labels of a volume or a snapshot. */
public record LabelsRequest(@Schema(ref = "LabelChanges", required = true) JsonNode labels)
    implements ApiRequest {}
