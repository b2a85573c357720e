package io.sandrift.server.monitoring.notify.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.server.monitoring.notify.transport.DeliveryException.Suspect;
import io.sandrift.volume.http.HttpAnswer;
import io.sandrift.volume.http.HttpSender;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends a notification, a heartbeat or audit entries to an HTTP URL. Everything in the URL except
 * the scheme, host and port is treated as a secret, and so are its headers.
 */
public final class Webhook {
  private static final int MAX_CHARACTERS = 2000;

  static final String JSON = "application/json; charset=utf-8";

  /** A bulk API answers with a result for each entry. */
  private static final int MAX_ANSWER_BYTES = 1 << 20;

  private static final int MAX_HEADER_CHARACTERS = 8000;
  private static final Pattern HEADER =
      Pattern.compile("([A-Za-z0-9_-]+)[ \\t]*:[ \\t]*([!-~][ -~]*)");
  private static final Pattern OWN_HEADER =
      Pattern.compile("(?i)content-.*|host|connection|expect|upgrade|transfer-encoding");

  /** The answers that a message may get for its length or its words. */
  private static final Set<Integer> REFUSALS = Set.of(400, 403, 406, 413, 422);

  /** What a request posts, with its media type. */
  record Body(String type, byte[] bytes) {}

  private final URI url;
  private final Map<String, String> headers = new LinkedHashMap<>();

  /**
   * @param secret what {@link #secret} has returned
   * @throws IllegalArgumentException if it is no URL; the message doesn't repeat it
   */
  public Webhook(String secret) {
    this(secret.strip().lines().findFirst().orElse(""), secret.strip().lines().skip(1).toList());
  }

  /**
   * Checks a URL and its headers, and joins them to the text that a channel stores.
   *
   * @param headers lines of the form {@code NAME: VALUE}; may be empty
   * @throws IllegalArgumentException if either is invalid; the message repeats no secret
   */
  public static String secret(String url, String headers) {
    if (headers.length() > MAX_HEADER_CHARACTERS) {
      throw new IllegalArgumentException(
          "the headers have more than " + MAX_HEADER_CHARACTERS + " characters");
    }
    List<String> lines =
        headers.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    StringBuilder secret = new StringBuilder(url.strip());
    new Webhook(url, lines)
        .headers.forEach((name, value) -> secret.append('\n').append(name + ": " + value));
    return secret.toString();
  }

  private Webhook(String text, List<String> headerLines) {
    for (String line : headerLines) {
      Matcher header = HEADER.matcher(line);
      if (!header.matches()) {
        throw new IllegalArgumentException(
            "a header is not of the form NAME: VALUE in ASCII, such as 'Authorization: Splunk TOKEN'");
      }
      if (OWN_HEADER.matcher(header.group(1)).matches()) {
        throw new IllegalArgumentException(
            "the header " + header.group(1) + " is set by the server; leave it out");
      }
      headers.put(header.group(1), header.group(2));
    }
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
      byte[] body = Json.bytes(WebhookBody.of(channel, message, courier));
      call(channel, message.id(), new Body(JSON, body), courier);
    }
  }

  /** Posts audit entries, and returns once the receiver has confirmed them all. */
  void forward(Channel channel, List<JsonNode> entries, ChannelTransport courier)
      throws DeliveryException {
    Optional<String> loss = CollectorUrls.totalLoss(url.toString());
    if (loss.isPresent()) {
      throw new DeliveryException(loss.get() + ", in a new channel");
    }
    Body body = AuditMessages.webhook(channel, entries, courier.sender(), Instant.now());
    String id = UUID.nameUUIDFromBytes(body.bytes()).toString();
    AuditReceipts.require(channel.format(), call(channel, id, body, courier), origin());
  }

  /**
   * @param id the same for each repetition of a body
   * @param body null for a GET
   * @return an answer with a status of 2xx
   */
  private HttpAnswer call(Channel channel, String id, @Nullable Body body, ChannelTransport courier)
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
      return answer;
    } catch (IOException e) {
      throw DeliveryException.ofConnection(place, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DeliveryException("this server is stopping");
    }
  }

  private HttpRequest.Builder request(HttpSender http, String id, @Nullable Body body) {
    String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
    HttpRequest.Builder request = http.request(URI.create(origin() + url.getRawPath() + query));
    if (url.getUserInfo() != null) {
      byte[] login = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    headers.forEach(request::setHeader);
    return body == null
        ? request
        : request
            .header("Content-Type", body.type())
            .header("Idempotency-Key", id)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body.bytes()));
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
          case 401, 403 -> "check that the URL is complete, and that its token is still valid";
          case 404, 405, 410 -> "check that the URL is complete, and still valid";
          case 407 -> "check the proxy's user and password";
          default -> "check that service";
        };
    String text = place + " answered HTTP " + status + "; " + advice;
    if (hasBody && REFUSALS.contains(status)) {
      throw new DeliveryException(Delivery.REFUSED + text, Suspect.CONTENT);
    }
    throw new DeliveryException(
        text, status == 500 || status == 502 ? Suspect.EITHER : Suspect.RECEIVER);
  }
}
