package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.List;

/** Creates a mirror. */
public record MirrorRequest(
    String name,
    String pair,
    List<String> volumes,
    @Default("") String label,
    @Default("" + MirrorRequest.DEFAULT_INTERVAL_SECONDS) long intervalSeconds)
    implements ApiRequest {

  public static final long DEFAULT_INTERVAL_SECONDS = 30;
}
