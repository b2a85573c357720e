package io.sandrift.volume.api.sso;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Expected;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Configures single sign-on. A field that is left out keeps its value. */
public record SsoRequest(
    Optional<String> issuer,
    Optional<String> clientId,
    @Nullable String clientSecret,
    Optional<String> authority,
    Optional<String> claim,
    @Expected(SsoRequest.RULES) @Nullable List<Rule> roles,
    @Nullable List<String> scopes,
    @Nullable List<String> redirects,
    Optional<Boolean> deviceFlow,
    Optional<Long> lifetimeSeconds)
    implements ApiRequest {

  public static final int MAX_RULES = 100;

  /** The refusal of a list of rules. */
  public static final String RULES =
      "give 1 to " + MAX_RULES + " rules for roles; 'sandrift sso off' admits nobody";

  /** The refusal of one rule. */
  public static final String RULE = "each rule has a role, and either a group or an email";

  /** Gives a role to a value of the claim, or else to a verified e-mail address. */
  @Expected(RULE)
  public record Rule(@Expected(RULE) String role, Optional<String> group, Optional<String> email)
      implements ApiRequest {}

  /** Hides its secrets. */
  @Override
  public String toString() {
    return "SsoRequest";
  }
}
