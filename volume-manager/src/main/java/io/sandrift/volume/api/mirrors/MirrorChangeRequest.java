package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes a mirror. What is left out stays.
 *
 * @param volumes the whole new list
 * @param keepSeconds how long this site keeps recovery points, from 1 h to 60 days
 */
public record MirrorChangeRequest(
    @Nullable Long intervalSeconds, @Nullable List<String> volumes, @Nullable Long keepSeconds)
    implements ApiRequest {}
