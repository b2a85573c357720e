package io.sandrift.server.iscsi.login;

import org.jspecify.annotations.Nullable;

/**
 * What an initiator has presented at its login, and will present again at the next one.
 *
 * @param user the CHAP name that it has proven; null for none
 * @param passed the authentication that was required of it then
 */
public record Credentials(String initiator, @Nullable String user, Authentication passed) {}
