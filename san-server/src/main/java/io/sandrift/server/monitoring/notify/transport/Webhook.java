package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.http.HttpAnswer;
import io.sandrift.volume.http.HttpSender;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends a notification, a heartbeat or audit entries to an HTTP URL. Everything in the URL except
 * the scheme, host and port is treated as a secret.
 */
public final class Webhook {
  private static final int MAX_CHARACTERS = 2000;

  /** Only the status counts. Reading a short body keeps the connection usable. */
  private static final int MAX_ANSWER_BYTES = 64 << 10;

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
      call(channel, "", null, courier);
    } else {
      call(channel, message.id(), Json.bytes(WebhookBody.of(channel, message, courier)), courier);
    }
  }

  /**
   * @param id the same for each repetition of a body
   * @param body JSON to post; null for a GET
   */
  void call(Channel channel, String id, byte @Nullable [] body, ChannelTransport courier)
      throws DeliveryException {
    HttpSender http = courier.http().trusting(channel.authority());
    String place;
    try {
      place = origin() + http.route(url);
    } catch (IllegalArgumentException e) {
      throw new DeliveryException(origin() + " can't be reached: " + e.getMessage());
    }
    try {
      HttpAnswer answer = http.send(request(http, id, body), MAX_ANSWER_BYTES, courier.timeout());
      requireAccepted(place, answer.status(), body != null);
    } catch (IOException e) {
      throw DeliveryException.ofConnection(place, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DeliveryException("this server is stopping");
    }
  }

  private HttpRequest.Builder request(HttpSender http, String id, byte @Nullable [] body) {
    String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
    HttpRequest.Builder request = http.request(URI.create(origin() + url.getRawPath() + query));
    if (url.getUserInfo() != null) {
      byte[] login = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    return body == null
        ? request
        : request
            .header("Content-Type", "application/json; charset=utf-8")
            .header("Idempotency-Key", id)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
  }

  /** The answer's body is not shown, because error pages repeat the path. */
  private static void requireAccepted(String place, int status, boolean hasBody)
      throws DeliveryException {
    if (status / 100 == 2) {
      return;
    }
    String advice =
        switch (status) {
          case 301, 302, 303, 307, 308 -> "give the URL that it redirects to";
          case 400, 415, 422 -> "check the channel's format";
          case 401, 403, 404, 405, 410 -> "check that the URL is complete, and still valid";
          case 407 -> "check the proxy's user and password";
          default -> "check that service";
        };
    String refused = hasBody && REFUSALS.contains(status) ? Delivery.REFUSED : "";
    throw new DeliveryException(refused + place + " answered HTTP " + status + "; " + advice);
  }
}
