package io.sandrift.volume.api.access;

import io.sandrift.volume.api.ApiRequest;

/** What happens to the sessions whose logins a changed access list refuses. */
public record Revocation(boolean disconnect, boolean keepSessions) implements ApiRequest {

  public static final Revocation NONE = new Revocation(false, false);
}
