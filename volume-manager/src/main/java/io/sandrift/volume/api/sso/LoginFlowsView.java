package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.AnswerOf;

/** The ways to sign in that a cluster offers. */
@AnswerOf("GET /v1/login/flows")
public record LoginFlowsView(boolean browser, boolean device) {}
