package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.List;

/**
 * Creates a mirror.
 *
 * @param pair the other site
 * @param volumes 1 to 64, unless a label selects them
 * @param label selects the volumes, now and in future
 * @param intervalSeconds from 10 s to 24 h
 */
public record MirrorRequest(
    String name,
    String pair,
    List<String> volumes,
    @Default("") String label,
    @Default("" + MirrorRequest.DEFAULT_INTERVAL_SECONDS) long intervalSeconds)
    implements ApiRequest {

  public static final long DEFAULT_INTERVAL_SECONDS = 30;
}
