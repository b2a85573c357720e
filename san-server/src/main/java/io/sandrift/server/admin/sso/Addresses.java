package io.sandrift.server.admin.sso;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/** The rules for the URLs of a provider and of the dashboard. Does no I/O. */
final class Addresses {
  private static final int MAX_CHARACTERS = 500;

  private Addresses() {}

  /**
   * Returns an issuer unchanged, since ID tokens must name it exactly.
   *
   * @throws IllegalArgumentException if it is no issuer, or needs TLS
   */
  static String issuer(String text) {
    URI url = parse("issuer", text);
    if (!isSafe(url, url)) {
      throw new IllegalArgumentException(
          "the issuer " + text + " needs https://; only one on loopback may do without TLS");
    }
    return text;
  }

  /** Whether secrets may be sent to a URL that this issuer has named. */
  static boolean isSafe(URI url, URI issuer) {
    return url.getHost() != null
        && ("https".equals(url.getScheme()) || (isPlainLoopback(url) && isPlainLoopback(issuer)));
  }

  private static boolean isPlainLoopback(URI url) {
    return "http".equals(url.getScheme())
        && String.valueOf(url.getHost()).matches("localhost|127(\\.[0-9]{1,3}){3}|\\[::1]");
  }

  /**
   * Writes an address of the dashboard as a browser does: in lower case, without a default port,
   * and with a final slash.
   *
   * @throws IllegalArgumentException if the dashboard can't be there
   */
  static String redirect(String text) {
    URI url = parse("redirect address", text);
    if (!url.getRawPath().matches("/?")) {
      throw new IllegalArgumentException(
          "the redirect address %s has a path; give the dashboard's address, such as https://san.example.com:8480/"
              .formatted(text));
    }
    int usualPort = url.getScheme().equals("https") ? 443 : 80;
    String port = url.getPort() < 0 || url.getPort() == usualPort ? "" : ":" + url.getPort();
    return url.getScheme() + "://" + url.getHost().toLowerCase(Locale.ROOT) + port + "/";
  }

  /** The message doesn't quote the text, which may have a password. */
  private static URI parse(String what, String text) {
    String refusal =
        "the %s must be a URL such as https://HOST, of up to %d characters, without a user, query or fragment"
            .formatted(what, MAX_CHARACTERS);
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(refusal, e);
    }
    if (text.length() > MAX_CHARACTERS
        || !String.valueOf(url.getScheme()).matches("https?")
        || url.getHost() == null
        || url.getPort() > 65535
        || url.getRawUserInfo() != null
        || url.getRawQuery() != null
        || url.getRawFragment() != null) {
      throw new IllegalArgumentException(refusal);
    }
    return url;
  }
}
