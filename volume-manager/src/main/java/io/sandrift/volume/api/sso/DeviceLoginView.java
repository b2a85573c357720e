package io.sandrift.volume.api.sso;

/**
 * A sign-in that a command has begun.
 *
 * @param url the provider's page at which the person enters the code
 * @param ticket what the command sends to ask for the result
 * @param intervalSeconds the pause before each request for the token
 */
public record DeviceLoginView(
    String url, String userCode, String ticket, long intervalSeconds, long expiresInSeconds) {}
