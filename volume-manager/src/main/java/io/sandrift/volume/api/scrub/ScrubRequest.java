package io.sandrift.volume.api.scrub;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.Optional;

/** Starts a scrub. */
public record ScrubRequest(
    @Default("") String server, Optional<Long> bytesPerSecond, boolean keepPrimary)
    implements ApiRequest {}
