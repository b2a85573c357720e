package io.sandrift.volume.backup.target;

import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.proxy.Proxies;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the S3 client library's signed requests through the JDK's HTTP client. The client's own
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

  private final HttpClient http;
  private final Optional<Proxies.Proxy> proxy;

  /**
   * @param authority PEM certificates; empty for Java's own
   */
  S3Transport(String authority, Optional<Proxies.Proxy> proxy) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    proxy.ifPresent(its -> builder.proxy(ProxySelector.of(its.address())));
    this.http =
        (authority.isEmpty()
                ? builder
                : builder.sslContext(CertificateAuthorities.context(authority)))
            .build();
    this.proxy = proxy;
  }

  /** The words that follow the endpoint in a message. */
  String route() {
    return proxy.map(its -> " through proxy " + its).orElse("");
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
        HttpRequest.newBuilder(URI.create(url.toString()))
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(body));
    headers.forEach(
        (name, value) -> {
          if (!SET_BY_JAVA.contains(name.toLowerCase(Locale.ROOT))) {
            request.header(name, value);
          }
        });
    proxy
        .filter(its -> !its.login().isEmpty())
        .ifPresent(its -> request.header("Proxy-Authorization", its.authorization()));
    int most =
        String.valueOf(url.getQuery()).contains("prefix=") ? MAX_LIST_BYTES : ObjectStore.MAX_BYTES;
    HttpResponse<byte[]> answer = finish(http.sendAsync(request.build(), any -> new Body(most)));
    Map<String, List<String>> received = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    received.putAll(answer.headers().map());
    received.put(LENGTH, List.of(Integer.toString(answer.body().length)));
    return new ResponseInputStream(
        () -> {}, answer.statusCode(), received, new ByteArrayInputStream(answer.body()));
  }

  /** The body of an answer that this transport has made. */
  static byte[] content(ResponseInputStream answer) throws IOException {
    byte[] content = new byte[Integer.parseInt(answer.header(LENGTH).orElseThrow())];
    answer.readNBytes(content, 0, content.length);
    return content;
  }

  /** Ends the transfer at a limit, so that a huge object counts as damaged, and not as slow. */
  private static final class Body implements BodySubscriber<byte[]> {
    private final BodySubscriber<byte[]> whole = BodySubscribers.ofByteArray();
    private Runnable cancel = () -> {};
    private long remainingBytes;

    Body(int most) {
      remainingBytes = most;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      cancel = subscription::cancel;
      whole.onSubscribe(subscription);
    }

    @Override
    public void onNext(List<ByteBuffer> parts) {
      if (remainingBytes >= 0) {
        remainingBytes -= parts.stream().mapToLong(ByteBuffer::remaining).sum();
        whole.onNext(parts);
        if (remainingBytes < 0) {
          whole.onComplete();
          cancel.run();
        }
      }
    }

    @Override
    public void onError(Throwable failure) {
      whole.onError(failure);
    }

    @Override
    public void onComplete() {
      whole.onComplete();
    }

    @Override
    public CompletionStage<byte[]> getBody() {
      return whole.getBody();
    }
  }

  private static <T> T finish(CompletableFuture<T> exchange) throws IOException {
    try {
      return exchange.get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no answer in " + REQUEST_TIMEOUT.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      exchange.cancel(true);
    }
  }
}
