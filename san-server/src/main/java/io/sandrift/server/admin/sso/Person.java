package io.sandrift.server.admin.sso;

import java.text.Normalizer;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A person, as a validated ID token and the UserInfo endpoint describe them. Does no I/O.
 *
 * @param subject the provider's permanent identifier
 * @param userInfoFailure why the claims of UserInfo are missing; empty if nothing has failed
 */
record Person(String subject, Map<String, Object> claims, String userInfoFailure) {

  private static final String GOOGLE = "https://accounts.google.com";
  private static final List<String> EMAIL_CLAIMS = List.of("email", "email_verified");

  /** No local user's name has a colon. */
  private static final String PREFIX = "sso:";

  /** With the prefix, a name is no longer than a local user's. */
  private static final int MAX_NAME_CHARACTERS = 59;

  Person(String subject, Map<String, Object> claims) {
    this(subject, claims, "");
  }

  /**
   * Adds the claims that the ID token lacks. The address and its verification come from one source,
   * since the two may name different addresses.
   */
  Person with(Map<String, Object> userInfo) {
    Map<String, Object> all = new HashMap<>(claims);
    if (lacksEmail()) {
      all.keySet().removeAll(EMAIL_CLAIMS);
    }
    userInfo.forEach(all::putIfAbsent);
    return new Person(subject, all);
  }

  Person withoutUserInfo(String failure) {
    return new Person(subject, claims, failure);
  }

  boolean lacksEmail() {
    return EMAIL_CLAIMS.stream().anyMatch(claim -> claims.get(claim) == null);
  }

  boolean lacksName() {
    return chosenName().isEmpty();
  }

  /**
   * A name for display. People may choose it themselves, so it keeps only the letters and digits of
   * any script, and the punctuation of addresses.
   */
  String name() {
    String name =
        Normalizer.normalize(chosenName().orElse(subject), Normalizer.Form.NFC)
            .replaceAll("[^\\p{L}\\p{M}\\p{N}._@+-]", "_");
    int length = Math.min(name.codePointCount(0, name.length()), MAX_NAME_CHARACTERS);
    return PREFIX + name.substring(0, name.offsetByCodePoints(0, length));
  }

  private Optional<String> chosenName() {
    return Stream.of(verifiedEmail(), text("preferred_username"))
        .filter(name -> !name.isBlank())
        .findFirst();
  }

  /**
   * The address in lower case; empty unless the provider has verified it. Only ASCII counts, since
   * some other letters have an ASCII letter as their lower case.
   */
  String verifiedEmail() {
    String email = text("email");
    return String.valueOf(claims.get("email_verified")).equals("true")
            && email.matches("[!-~]+")
            && !isPrivateGoogleAccount()
        ? email.toLowerCase(Locale.ROOT)
        : "";
  }

  /**
   * Whether this is a Google account with an address that Google doesn't host. That was verified
   * only when the account was made, and the address's owner can't disable the account.
   */
  boolean isPrivateGoogleAccount() {
    return text("iss").equals(GOOGLE)
        && text("hd").isEmpty()
        && !text("email").matches("(?i).*@(gmail|googlemail)\\.com");
  }

  /** The texts in a claim; empty if it is absent. A name with dots may lead into nested objects. */
  Optional<List<String>> values(String claim) {
    Object value = claims.get(claim);
    if (value == null) {
      value = claims;
      for (String part : claim.split("\\.", -1)) {
        value = value instanceof Map<?, ?> object ? object.get(part) : null;
      }
    }
    if (value == null) {
      return Optional.empty();
    }
    List<?> all = value instanceof List<?> list ? list : List.of(value);
    return Optional.of(
        all.stream().filter(String.class::isInstance).map(String.class::cast).toList());
  }

  private String text(String claim) {
    return claims.get(claim) instanceof String text ? text : "";
  }
}
