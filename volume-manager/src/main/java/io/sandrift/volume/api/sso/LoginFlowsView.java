package io.sandrift.volume.api.sso;

/** The ways to sign in that a cluster offers. */
public record LoginFlowsView(boolean browser, boolean device) {}
