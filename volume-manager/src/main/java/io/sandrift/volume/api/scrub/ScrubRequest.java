package io.sandrift.volume.api.scrub;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.Optional;

/**
 * Starts a scrub.
 *
 * @param server only this one
 * @param bytesPerSecond for this pass, in place of store.scrub-rate; 1 MiB or more
 * @param keepPrimary where copies differ, overwrite the others with the primary's data, unless they
 *     all agree with each other
 */
public record ScrubRequest(
    @Default("") String server, Optional<Long> bytesPerSecond, boolean keepPrimary)
    implements ApiRequest {}
