package io.sandrift.server.admin.sso;

import static io.sandrift.server.admin.sso.SsoServer.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.admin.sso.SignIn.Flow;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The mock behaves as the documentation of a provider says, and gets the settings that
 * docs/tasks/single-sign-on.md gives for it.
 */
@Tag("long")
class ProviderKindsTest extends SsoFixture {

  @Test
  void oktaHasGroupsInUserInfoAndANativeClientForDevices() {
    provider.onlyInUserInfo = Set.of("groups", "email_verified");
    provider.acceptsClient =
        request ->
            request.isOfDevice()
                ? request.isOfPublicClient("native")
                : request.hasSecretInHeader() && !request.form().containsKey("client_id");
    server.beginDevice().assertRefused(403, "--device-client-id");

    assertAdminInBothFlows("{'scopes': ['groups'], 'deviceClientId': 'native'}");
  }

  @Test
  void auth0HasAClaimThatIsNamedByAUrlAndANativeClientForDevices() {
    provider.claims =
        claims ->
            claims
                .claim("groups", null)
                .claim("https://example.com/roles", List.of("storage-admins"));
    provider.acceptsClient =
        request ->
            request.isOfDevice() ? request.isOfPublicClient("native") : request.hasSecretInHeader();

    assertAdminInBothFlows("{'claim': 'https://example.com/roles', 'deviceClientId': 'native'}");
  }

  @Test
  void entraHasRolesAndRefusesASecretFromDevices() {
    provider.claims =
        claims ->
            claims
                .claim("groups", null)
                .claim("email_verified", null)
                .claim("preferred_username", "ann@example.com")
                .claim("roles", List.of("storage-admins"));
    provider.acceptsClient =
        request ->
            request.isOfDevice()
                ? request.isOfPublicClient(MockProvider.CLIENT)
                : request.hasSecretInHeader();

    assertAdminInBothFlows("{'claim': 'roles', 'deviceClientId': 'sandrift'}");
  }

  @Test
  void dexReadsTheSecretOfDevicesOnlyFromTheForm() {
    provider
        .description
        .putArray("token_endpoint_auth_methods_supported")
        .add("client_secret_basic")
        .add("client_secret_post");
    provider.acceptsClient =
        request ->
            request.hasSecretInForm()
                || (request.hasSecretInHeader() && !request.beginsDeviceFlow());

    assertAdminInBothFlows("{'scopes': ['groups'], 'secretMethod': 'post'}");
  }

  @Test
  void authentikReadsTheIdOfDevicesOnlyFromTheForm() {
    provider.acceptsClient =
        request ->
            request.beginsDeviceFlow()
                ? MockProvider.CLIENT.equals(request.form().get("client_id"))
                : request.hasSecretInHeader();

    assertAdminInBothFlows("{}");
  }

  @Test
  void autheliaHasEverythingInUserInfoAndListsAModeThatItRefuses() {
    provider.onlyInUserInfo = Set.of("groups", "email", "email_verified");
    provider.description.putArray("response_modes_supported").add("query").add("fragment");

    assertAdminInBothFlows("{'scopes': ['groups']}");
    assertAdminInBothFlows("{'roles': [{'role': 'admin', 'email': 'ann@example.com'}]}");
    assertThat(server.begin(SsoServer.DASHBOARD).text("url")).doesNotContain("response_mode");
  }

  @Test
  void gitLabHasOnlyDirectGroupsInItsIdToken() {
    provider.claims = claims -> claims.claim("groups_direct", List.of("staff"));
    provider.onlyInUserInfo = Set.of("groups");

    assertAdmin(Flow.BROWSER);
  }

  private void assertAdminInBothFlows(String settings) {
    server.set(json(settings)).succeeded();
    assertAdmin(Flow.BROWSER);
    assertAdmin(Flow.DEVICE);
  }

  private void assertAdmin(Flow flow) {
    assertThat(server.whoami(server.signIn(flow).succeeded().text("token")).json())
        .isEqualTo(json("{'name': 'sso:ann@example.com', 'role': 'admin'}"));
  }
}
