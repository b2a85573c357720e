package io.sandrift.volume.api.sso;

/**
 * A sign-in that a browser has begun.
 *
 * @param url the provider's page to go to
 * @param ticket what the tab keeps, and sends when it returns
 */
public record BrowserLoginView(String url, String ticket) {}
