package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.proxy.Proxies;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Authenticator;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Sends a notification, a heartbeat or audit entries to an HTTP URL. Everything in the URL except
 * the scheme, host and port is treated as a secret.
 */
public final class Webhook {
  private static final int MAX_CHARACTERS = 2000;

  /** The answers that a message may get for its length or its words. */
  private static final Set<Integer> REFUSALS = Set.of(400, 403, 406, 413, 422);

  private final URI url;

  /**
   * @throws IllegalArgumentException if the text is no URL; the message doesn't repeat it
   */
  public Webhook(String text) {
    URI parsed;
    try {
      parsed = new URI(new URI(text.strip()).toASCIIString());
    } catch (URISyntaxException e) {
      parsed = null;
    }
    if (parsed == null
        || text.length() > MAX_CHARACTERS
        || parsed.getHost() == null
        || parsed.getPort() == 0
        || parsed.getPort() > 0xffff
        || !("https".equalsIgnoreCase(parsed.getScheme())
            || "http".equalsIgnoreCase(parsed.getScheme()))) {
      throw new IllegalArgumentException(
          "the URL is not of the form https://HOST/PATH or http://HOST/PATH");
    }
    this.url = parsed;
  }

  /** The part that may be shown. */
  public String origin() {
    return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }

  /** Posts the message; a heartbeat is a GET. Follows no redirect. */
  void call(Channel channel, @Nullable Message message, ChannelTransport courier)
      throws DeliveryException {
    if (message == null) {
      call(channel, "", null, courier.timeout());
    } else {
      call(
          channel,
          message.id(),
          Json.bytes(WebhookBody.of(channel, message, courier)),
          courier.timeout());
    }
  }

  /**
   * @param id the same for each repetition of a body
   * @param body JSON to post; null for a GET
   */
  void call(Channel channel, String id, byte @Nullable [] body, Duration timeout)
      throws DeliveryException {
    HttpURLConnection connection = null;
    try {
      String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
      connection = open(URI.create(origin() + url.getRawPath() + query), System.getenv());
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(
            CertificateAuthorities.context(channel.authority()).getSocketFactory());
      }
      connection.setConnectTimeout((int) timeout.toMillis());
      connection.setReadTimeout((int) timeout.toMillis());
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty("User-Agent", "Sandrift");
      connection.setRequestProperty("Accept", "*/*");
      if (url.getUserInfo() != null) {
        byte[] login = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
        connection.setRequestProperty(
            "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
      }
      if (body != null) {
        post(connection, id, body);
      }
      requireAccepted(connection.getResponseCode(), body != null);
    } catch (HttpRetryException e) {
      requireAccepted(e.responseCode(), body != null);
    } catch (IOException e) {
      throw DeliveryException.ofConnection(origin(), e);
    } finally {
      if (connection != null) {
        connection.disconnect();
      }
    }
  }

  static HttpURLConnection open(URI url, Map<String, String> environment) throws IOException {
    Proxies.Proxy proxy;
    try {
      proxy = Proxies.of(url, environment).orElse(null);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (proxy == null) {
      return (HttpURLConnection) url.toURL().openConnection();
    }
    HttpURLConnection connection =
        (HttpURLConnection) url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, proxy.address()));
    String[] login = proxy.login().split(":", 2);
    if (login.length == 2 && connection instanceof HttpsURLConnection) {
      // A header would go through the tunnel, and not to the proxy.
      connection.setAuthenticator(
          new Authenticator() {
            @Override
            protected @Nullable PasswordAuthentication getPasswordAuthentication() {
              return getRequestorType() == RequestorType.PROXY
                  ? new PasswordAuthentication(login[0], login[1].toCharArray())
                  : null;
            }
          });
    } else if (login.length == 2) {
      connection.setRequestProperty("Proxy-Authorization", proxy.authorization());
    }
    return connection;
  }

  private static void post(HttpURLConnection connection, String id, byte[] body)
      throws IOException {
    connection.setRequestMethod("POST");
    connection.setRequestProperty("Content-Type", "application/json; charset=utf-8");
    connection.setRequestProperty("Idempotency-Key", id);
    connection.setDoOutput(true);
    // Otherwise Java silently posts a second time when the answer is lost.
    connection.setFixedLengthStreamingMode(body.length);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
  }

  /** The answer's body is not shown, because error pages repeat the path. */
  private void requireAccepted(int status, boolean hasBody) throws DeliveryException {
    if (status / 100 == 2) {
      return;
    }
    String advice =
        switch (status) {
          case 301, 302, 303, 307, 308 -> "give the URL that it redirects to";
          case 400, 415, 422 -> "check the channel's format";
          case 401, 403, 404, 405, 410 -> "check that the URL is complete, and still valid";
          default -> "check that service";
        };
    String refused = hasBody && REFUSALS.contains(status) ? Delivery.REFUSED : "";
    throw new DeliveryException(refused + origin() + " answered HTTP " + status + "; " + advice);
  }
}
