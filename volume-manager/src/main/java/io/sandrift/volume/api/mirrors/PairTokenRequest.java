package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import java.util.List;

/** Asks for a token with which another site pairs. */
public record PairTokenRequest(List<String> addresses, @Default("") String replaces)
    implements ApiRequest {}
