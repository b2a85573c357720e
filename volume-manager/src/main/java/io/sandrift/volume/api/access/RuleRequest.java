package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Schema;

/**
 * Sets a rule of an access list.
 *
 * @param initiator empty for any
 * @param network empty for any
 */
public record RuleRequest(
    @Schema(required = true) @Default("true") boolean allow,
    @Default("") String initiator,
    @Default("") String network,
    @JsonUnwrapped Revocation revocation)
    implements ApiRequest {}
