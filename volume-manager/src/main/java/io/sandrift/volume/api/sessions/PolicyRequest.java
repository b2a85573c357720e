package io.sandrift.volume.api.sessions;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sets the policy of a service class.
 *
 * @param link stays as it is unless given
 */
public record PolicyRequest(
    String policy,
    @Schema(values = {"redirect", "relay", "auto"}) Optional<String> link,
    @Nullable Map<String, String> parameters)
    implements ApiRequest {}
