package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.sso.DeviceLoginView;
import io.sandrift.volume.api.sso.DeviceTokenRequest;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Signs in with the device flow (RFC 8628): the person enters a code in a browser on any machine.
 *
 * @param notes receives what the person must read
 */
record DeviceLogin(AdminClient server, Consumer<String> notes) {

  LoginResultView signIn() {
    DeviceLoginView begun =
        server.post("/v1/login/device", ApiRequest.empty(), DeviceLoginView.class).value();
    notes.accept(
        ControlCharacters.escapeLine(
            "Open %s and enter %s.".formatted(begun.url(), begun.userCode())));
    Duration interval = Duration.ofSeconds(begun.intervalSeconds());
    TokenPolling polling =
        new TokenPolling(server, Duration.ofSeconds(begun.expiresInSeconds()), notes);
    TokenPolling.sleep(interval);
    return polling.await(
        "/v1/login/device/token", new DeviceTokenRequest(begun.ticket()), interval);
  }
}
