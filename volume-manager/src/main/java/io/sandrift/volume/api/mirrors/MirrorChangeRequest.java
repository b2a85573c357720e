package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes a mirror. What is left out stays. */
public record MirrorChangeRequest(
    @Nullable Long intervalSeconds, @Nullable List<String> volumes, @Nullable Long keepSeconds)
    implements ApiRequest {}
