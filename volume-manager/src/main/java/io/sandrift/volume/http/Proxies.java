package io.sandrift.volume.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.volume.network.Network;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the HTTP proxy for a URL from the environment variables HTTPS_PROXY, HTTP_PROXY and
 * NO_PROXY, which Java itself ignores.
 */
final class Proxies {

  /**
   * An HTTP proxy.
   *
   * @param login {@code USER:PASSWORD}; empty for none
   */
  record Proxy(InetSocketAddress address, String login) {

    /** The value of Proxy-Authorization. */
    String authorization() {
      return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    @Override
    public String toString() {
      return address.getHostString() + ":" + address.getPort();
    }
  }

  private Proxies() {}

  /**
   * The proxy for a URL. Loopback has none.
   *
   * @throws IllegalArgumentException if the variable names no proxy
   */
  static Optional<Proxy> of(URI url, Map<String, String> environment) {
    String name = (url.getScheme() + "_proxy").toUpperCase(Locale.ROOT);
    String value = variable(name, environment);
    String host = String.valueOf(url.getHost()).toLowerCase(Locale.ROOT);
    if (value.isEmpty()
        || host.matches("localhost|127\\.[0-9.]+|\\[::1]")
        || Stream.of(variable("NO_PROXY", environment).toLowerCase(Locale.ROOT).split("[,\\s]+"))
            .anyMatch(entry -> covers(entry, host, url.getPort()))) {
      return Optional.empty();
    }
    try {
      URI proxy = new URI(value.contains("://") ? value : "http://" + value);
      if ("http".equalsIgnoreCase(proxy.getScheme()) && proxy.getHost() != null) {
        String login = proxy.getUserInfo();
        return Optional.of(
            new Proxy(
                InetSocketAddress.createUnresolved(
                    proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort()),
                login == null ? "" : login));
      }
    } catch (URISyntaxException mayShowThePassword) {
      // It is refused below.
    }
    throw new IllegalArgumentException(
        "the server's " + name + " is not http://[USER:PASSWORD@]HOST:PORT");
  }

  private static String variable(String name, Map<String, String> environment) {
    String lower = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip();
    return lower.isEmpty() ? environment.getOrDefault(name, "").strip() : lower;
  }

  private static boolean covers(String entry, String host, int port) {
    String bare = host.replaceAll("[\\[\\]]", "");
    String[] range = entry.split("/", 2);
    if (range.length == 2 && range[1].matches("[0-9]{1,3}")) {
      // Unlike an access rule, the entry may have bits set beyond its length.
      return Network.address(range[0])
          .map(address -> Network.around(address, Integer.parseInt(range[1])))
          .flatMap(network -> Network.address(bare).filter(network::contains))
          .isPresent();
    }
    String domain = entry.replaceFirst("^\\*?\\.", "").replaceFirst(":" + port + "$", "");
    return entry.equals("*") || ("." + bare).endsWith("." + domain);
  }
}
