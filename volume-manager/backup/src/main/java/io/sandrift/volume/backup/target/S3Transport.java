package io.sandrift.volume.backup.target;

import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.sandrift.volume.http.HttpAnswer;
import io.sandrift.volume.http.HttpSender;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the S3 client library's signed requests through an {@link HttpSender}. The library's own
 * transport can't trust a private authority, follows redirects, and has no time limit for sending.
 */
final class S3Transport implements com.github.davidmoten.aws.lw.client.HttpClient {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** For a request with its answer: several pieces at once then need about 1 Mbit/s. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

  private static final String LENGTH = "content-length";

  /** Java sets these itself, to the values that were signed. */
  private static final Set<String> SET_BY_JAVA = Set.of("host", LENGTH);

  /** A thousand of the longest names, each byte encoded, take less. */
  private static final int MAX_LIST_BYTES = 8 << 20;

  private final HttpSender http;
  private final String route;

  /**
   * @param authority PEM certificates; empty for Java's own
   * @throws IllegalArgumentException if the authority, or the environment's proxy, is invalid
   */
  S3Transport(URI endpoint, String authority, Map<String, String> environment) {
    this.http = HttpSender.proxied(authority, CONNECT_TIMEOUT, environment);
    this.route = http.route(endpoint);
  }

  /** The words that follow the endpoint in a message. */
  String route() {
    return route;
  }

  @Override
  public ResponseInputStream request(
      java.net.URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int connectMillis,
      int readMillis)
      throws IOException {
    HttpRequest.Builder request =
        http.request(URI.create(url.toString()))
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(body));
    headers.forEach(
        (name, value) -> {
          if (!SET_BY_JAVA.contains(name.toLowerCase(Locale.ROOT))) {
            request.setHeader(name, value);
          }
        });
    int maxBytes =
        String.valueOf(url.getQuery()).contains("prefix=") ? MAX_LIST_BYTES : ObjectStore.MAX_BYTES;
    HttpAnswer answer;
    try {
      // A huge object is cut just beyond the limit, so that it counts as damaged, and not as slow.
      answer = http.send(request, maxBytes + 1, REQUEST_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    Map<String, List<String>> received = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    received.putAll(answer.headers().map());
    received.put(LENGTH, List.of(Integer.toString(answer.body().length)));
    return new ResponseInputStream(
        () -> {}, answer.status(), received, new ByteArrayInputStream(answer.body()));
  }

  /** The body of an answer that this transport has made. */
  static byte[] content(ResponseInputStream answer) throws IOException {
    byte[] content = new byte[Integer.parseInt(answer.header(LENGTH).orElseThrow())];
    answer.readNBytes(content, 0, content.length);
    return content;
  }
}
