package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.List;

/** Ends sign-ins. */
public record EndSignInsRequest(@Schema(required = true) List<String> ids) implements ApiRequest {}
