package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Expected;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the preferred zone, or sets the subnets of zones' hosts. What is left out stays.
 *
 * @param preferred empty for the default
 * @param hosts replaces the subnets of the zones that it names
 */
public record ZonesRequest(
    Optional<String> preferred,
    @Expected("hosts must list subnets by zone, as in {\"east\": [\"10.1.0.0/25\"]}")
        @Nullable Map<String, List<String>> hosts)
    implements ApiRequest {}
