package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.PropertyFields;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.Schema;

/** Makes a volume larger. */
public record ResizeRequest(
    @Schema(required = true) @PropertyFields(PropertyFields.Choice.SIZE) PropertyValues properties)
    implements ApiRequest {}
