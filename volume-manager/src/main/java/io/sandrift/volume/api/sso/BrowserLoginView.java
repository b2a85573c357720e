package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.AnswerOf;

/**
 * A sign-in that a browser has begun.
 *
 * @param url the provider's page to go to
 * @param ticket what the tab keeps, and sends when it returns
 */
@AnswerOf("POST /v1/login/browser")
public record BrowserLoginView(String url, String ticket) {}
