package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Schema;

/** Opens a volume to all hosts that no rule denies, or closes it. */
public record OpenRequest(
    @Schema(required = true) @Default("true") boolean open, @JsonUnwrapped Revocation revocation)
    implements ApiRequest {}
