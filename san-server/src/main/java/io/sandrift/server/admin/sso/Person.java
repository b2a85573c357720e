package io.sandrift.server.admin.sso;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A person, as a validated ID token describes them. Does no I/O.
 *
 * @param subject the provider's permanent identifier
 */
record Person(String subject, Map<String, Object> claims) {

  /** No local user's name has a colon. */
  private static final String PREFIX = "sso:";

  /** With the prefix, a name is no longer than a local user's. */
  private static final int MAX_NAME_CHARACTERS = 59;

  /** A name for display. People may choose it themselves, so it keeps only harmless characters. */
  String name() {
    String chosen =
        Stream.of(verifiedEmail(), text("preferred_username"))
            .filter(name -> !name.isBlank())
            .findFirst()
            .orElse(subject)
            .replaceAll("[^A-Za-z0-9._@+-]", "_");
    return PREFIX + chosen.substring(0, Math.min(chosen.length(), MAX_NAME_CHARACTERS));
  }

  /**
   * The address in lower case; empty unless the provider has verified it. Only ASCII counts, since
   * some other letters have an ASCII letter as their lower case.
   */
  String verifiedEmail() {
    String email = text("email");
    return String.valueOf(claims.get("email_verified")).equals("true") && email.matches("[!-~]+")
        ? email.toLowerCase(Locale.ROOT)
        : "";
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
