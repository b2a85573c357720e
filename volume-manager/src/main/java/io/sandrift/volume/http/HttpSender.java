package io.sandrift.volume.http;

import com.google.common.base.Throwables;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/**
 * The JDK's HTTP client, set up alike for all outgoing requests. It speaks HTTP/1.1, and limits the
 * size and the time of each answer. It follows no redirect, since that could take a secret
 * elsewhere. Each sender has a thread and a pool of connections, so keep it. Safe for all threads.
 */
public final class HttpSender {

  static {
    // Java reads these once, when its HTTP classes are first used.
    // By default, it would leave the proxy's password out of CONNECT.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    // Java 17 would reuse a connection for 20 minutes, long after a firewall has forgotten it.
    System.getProperties().putIfAbsent("jdk.httpclient.keepalive.timeout", "25");
  }

  private final HttpClient client;
  private final Map<String, String> environment;

  private HttpSender(
      SSLContext tls,
      Duration connectTimeout,
      ProxySelector proxies,
      Map<String, String> environment) {
    this.environment = environment;
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(tls)
            .connectTimeout(connectTimeout)
            .proxy(proxies)
            .build();
  }

  /**
   * A sender that uses the proxies of the environment, or else those of Java's system properties.
   *
   * @param authority certificates in PEM; empty for those that Java trusts
   * @throws IllegalArgumentException if the authority is no certificate
   */
  public static HttpSender proxied(
      String authority, Duration connectTimeout, Map<String, String> environment) {
    ProxySelector proxies =
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI url) {
            return Proxies.of(url, environment)
                .map(proxy -> List.of(new Proxy(Proxy.Type.HTTP, proxy.address())))
                .orElseGet(() -> ProxySelector.getDefault().select(url));
          }

          @Override
          public void connectFailed(URI url, SocketAddress proxy, IOException failure) {
            // The request fails with the cause.
          }
        };
    return new HttpSender(
        CertificateAuthorities.context(authority), connectTimeout, proxies, environment);
  }

  /** A sender that uses no proxy. */
  public static HttpSender direct(SSLContext tls, Duration connectTimeout) {
    return new HttpSender(tls, connectTimeout, HttpClient.Builder.NO_PROXY, Map.of());
  }

  /**
   * The words that follow the URL in a message: they name its proxy, if it has one.
   *
   * @throws IllegalArgumentException if the environment names no valid proxy
   */
  public String route(URI url) {
    return Proxies.of(url, environment).map(proxy -> " through proxy " + proxy).orElse("");
  }

  /**
   * Begins a request, with the headers that all have.
   *
   * @throws IllegalArgumentException if the URL, or the proxy of the environment, is invalid
   */
  public HttpRequest.Builder request(URI url) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url).header("User-Agent", "Sandrift").header("Accept", "*/*");
    // With TLS, Java sends this header only with CONNECT, and not through the tunnel.
    Proxies.of(url, environment)
        .filter(proxy -> !proxy.login().isEmpty())
        .ifPresent(proxy -> request.header("Proxy-Authorization", proxy.authorization()));
    return request;
  }

  /**
   * Sends a request, and waits for the answer with its body.
   *
   * @param maxBytes a longer body is {@linkplain HttpAnswer#isCut cut}
   * @param timeout for the whole exchange; Java's own timeout ends with the headers
   * @throws HttpTimeoutException after the timeout, or that for connecting
   * @throws UnknownHostException if DNS doesn't know the host, or its proxy
   */
  public HttpAnswer send(HttpRequest.Builder request, int maxBytes, Duration timeout)
      throws IOException, InterruptedException {
    return send(request, maxBytes, timeout, Integer.MAX_VALUE);
  }

  /** The same, but it keeps waiting while each timeout brings at least so much of the body. */
  public HttpAnswer send(
      HttpRequest.Builder request, int maxBytes, Duration timeout, int minProgressBytes)
      throws IOException, InterruptedException {
    BoundedBody body = new BoundedBody(maxBytes);
    CompletableFuture<HttpResponse<Void>> sent = client.sendAsync(request.build(), any -> body);
    try (body) {
      while (true) {
        long before = body.receivedBytes();
        try {
          HttpResponse<Void> response = sent.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
          return body.answer(response.statusCode(), response.headers());
        } catch (TimeoutException e) {
          if (body.receivedBytes() - before < minProgressBytes) {
            throw new HttpTimeoutException("no answer in time");
          }
        }
      }
    } catch (ExecutionException e) {
      throw described(e);
    } finally {
      sent.cancel(true);
    }
  }

  /** Java's failures to connect have no message. */
  private static IOException described(ExecutionException failure) {
    if (failure.getCause() instanceof ConnectException cause) {
      return Throwables.getRootCause(cause) instanceof UnresolvedAddressException
          ? new UnknownHostException("its name is unknown")
          : new ConnectException(Objects.requireNonNullElse(cause.getMessage(), "no connection"));
    }
    return failure.getCause() instanceof IOException cause
        ? cause
        : new IOException(failure.getCause());
  }
}
