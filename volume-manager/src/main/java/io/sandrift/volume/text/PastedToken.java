package io.sandrift.volume.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts an access token from text that a user has pasted. Terminals and mail programs wrap long
 * lines, editors add a byte-order mark, and JSON adds quotes.
 */
public final class PastedToken {

  private static final String WRAPPING = "[\\h\\v\\p{Cf}\\p{Pi}\\p{Pf}\"'`]";
  private static final Pattern OF_USER =
      Pattern.compile("~*(?i:Bearer~+)?(s~*d~*t~*_(?:~*[\\w-]){43})(?:~|$)".replace("~", WRAPPING));

  private PastedToken() {}

  /** The text without blanks and quotes, which no token of a user, a host or a machine has. */
  public static String unwrapped(String pasted) {
    return pasted.replaceAll(WRAPPING, "");
  }

  /** The user's token that the text begins with. Its length is known, so a remark may follow. */
  public static Optional<String> ofUser(String pasted) {
    Matcher token = OF_USER.matcher(pasted);
    return token.lookingAt() ? Optional.of(unwrapped(token.group(1))) : Optional.empty();
  }
}
