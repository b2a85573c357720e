package io.sandrift.volume.api.sso;

/**
 * The ways to sign in that a cluster offers.
 *
 * @param browser in a browser, which returns to the dashboard
 * @param device with the device flow
 * @param loopback in a browser, which returns to a command at {@code http://localhost:PORT/login}
 */
public record LoginFlowsView(boolean browser, boolean device, boolean loopback) {}
