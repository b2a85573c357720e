package io.sandrift.server.admin.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.validators.BadJWTExceptions;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.sandrift.server.admin.http.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/**
 * Validates an ID token as OpenID Connect Core 3.1.3.7 requires. The library checks the signature,
 * issuer, audience, times and nonce; this class adds what the library leaves out. Does no I/O.
 */
final class IdTokenCheck {
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);
  private static final String CLOCK_ADVICE =
      "; the clock of this server or of the provider is wrong, so check the time service (NTP) of both";

  private IdTokenCheck() {}

  /**
   * @param nonce null in the device flow, whose standard has none
   * @throws Problem 403 if the token isn't valid
   */
  static Person validate(JWT token, SsoSettings.Client client, JWKSet keys, @Nullable Nonce nonce) {
    // Only algorithms with a public key, since the client secret must not be able to sign.
    IDTokenValidator validator =
        new IDTokenValidator(
            new Issuer(client.issuer()),
            new ClientID(client.id()),
            new JWSVerificationKeySelector<>(
                JWSAlgorithm.Family.SIGNATURE, new ImmutableJWKSet<>(keys)),
            null);
    validator.setMaxClockSkew((int) MAX_CLOCK_SKEW.toSeconds());
    JWTClaimsSet claims;
    try {
      claims = validator.validate(token, nonce).toJWTClaimsSet();
    } catch (BadJOSEException | JOSEException | ParseException | IllegalArgumentException e) {
      boolean isOfTime =
          e.equals(BadJWTExceptions.EXPIRED_EXCEPTION)
              || e.equals(BadJWTExceptions.IAT_CLAIM_AHEAD_EXCEPTION);
      throw invalid(e.getMessage() + (isOfTime ? CLOCK_ADVICE : ""));
    }
    Object party = claims.getClaim("azp");
    if (party == null ? claims.getAudience().size() > 1 : !party.equals(client.id())) {
      throw invalid("its authorized party (azp) isn't the client " + client.id());
    }
    Date notBefore = claims.getNotBeforeTime();
    if (notBefore != null && notBefore.toInstant().isAfter(Instant.now().plus(MAX_CLOCK_SKEW))) {
      throw invalid("it isn't valid before " + notBefore.toInstant() + CLOCK_ADVICE);
    }
    if (!claims.getSubject().matches("[ -~]{1,255}")) {
      throw invalid("its subject (sub) isn't 1 to 255 printable ASCII characters");
    }
    return new Person(claims.getSubject(), claims.getClaims());
  }

  private static Problem invalid(String reason) {
    return SignInProblems.refused("the provider's ID token isn't valid: " + reason);
  }
}
