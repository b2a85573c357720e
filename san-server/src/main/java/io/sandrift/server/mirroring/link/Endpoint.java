package io.sandrift.server.mirroring.link;

import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * Where a cluster's admin API is reached, and how it is recognised.
 *
 * @param addresses URLs without a path
 * @param authority the certificate to trust, as DER in base64; empty for Java's authorities
 * @param namedAuthority the same for the certificate from {@code cluster certificate}; empty if
 *     there is none
 */
public record Endpoint(List<String> addresses, String authority, String namedAuthority) {

  static final int MAX_ADDRESSES = 16;
  private static final Pattern LOOPBACK = Pattern.compile("localhost|\\[::1]|127(\\.\\d{1,3}){3}");

  public Endpoint {
    if (addresses.isEmpty() || addresses.size() > MAX_ADDRESSES) {
      throw MirrorException.invalid(
          "a site has 1 to %d addresses, not %d", MAX_ADDRESSES, addresses.size());
    }
    addresses = addresses.stream().map(Endpoint::normalised).toList();
    Objects.requireNonNull(authority, "authority");
    namedAuthority = Objects.requireNonNullElse(namedAuthority, "");
  }

  public Endpoint(List<String> addresses, String authority) {
    this(addresses, authority, "");
  }

  /** The first of these addresses that an endpoint may have. */
  static List<String> validAmong(List<String> addresses) {
    return addresses.stream()
        .flatMap(each -> valid(each).stream())
        .distinct()
        .limit(MAX_ADDRESSES)
        .toList();
  }

  private static Optional<String> valid(String address) {
    try {
      return Optional.of(normalised(address));
    } catch (MirrorException invalid) {
      return Optional.empty();
    }
  }

  /** Whether a valid address is neither less protected nor more local than one of this site's. */
  boolean isLike(String address) {
    URI url = URI.create(address);
    return addresses.stream()
        .map(URI::create)
        .anyMatch(
            known ->
                known.getScheme().equals(url.getScheme())
                    && (isLoopback(known) || !isLoopback(url)));
  }

  private static boolean isLoopback(URI url) {
    return LOOPBACK.matcher(url.getHost()).matches();
  }

  private static String normalised(String typed) {
    URI url;
    try {
      url = new URI(Words.stripped(typed));
    } catch (URISyntaxException e) {
      url = URI.create("");
    }
    if (url.getHost() == null
        || url.getPort() < 1
        || url.getPort() > 65_535
        || !String.valueOf(url.getScheme()).matches("https?")
        || !url.getPath().matches("/?(v1/?)?")) {
      throw MirrorException.invalid(
          "address '%s' is no URL such as https://192.0.2.11:8480", Words.shortened(typed, 80));
    }
    if (url.getScheme().equals("http") && !LOOPBACK.matcher(url.getHost()).matches()) {
      throw MirrorException.invalid(
          "the link can't use http://%s, since it would send volumes without TLS; set admin.tls.certificate and admin.tls.key",
          url.getHost());
    }
    return url.getScheme() + "://" + url.getHost() + ":" + url.getPort();
  }

  /** Whether some address is reached without TLS, and so is on this machine. */
  public boolean hasPlainAddress() {
    return addresses.stream().anyMatch(address -> address.startsWith("http:"));
  }

  /**
   * @throws MirrorException if the authority is no certificate
   */
  SSLContext tls() {
    try {
      return authority.isEmpty()
          ? SSLContext.getDefault()
          : SiteTrust.of(authority, namedAuthority).context();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new MirrorException(
          MirrorException.Reason.INVALID, "the site's certificate can't be read", e);
    }
  }
}
