package io.sandrift.volume.api.access;

import io.sandrift.volume.api.ApiRequest;

/**
 * What happens to the sessions whose logins a changed access list refuses.
 *
 * @param disconnect end the sessions whose logins the changed list refuses
 * @param keepSessions let those sessions continue until their hosts log out. With neither choice,
 *     such a change is refused
 */
public record Revocation(boolean disconnect, boolean keepSessions) implements ApiRequest {

  public static final Revocation NONE = new Revocation(false, false);
}
