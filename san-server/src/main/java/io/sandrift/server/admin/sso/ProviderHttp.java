package io.sandrift.server.admin.sso;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.distribution.BoundedMaps;
import io.sandrift.server.mirroring.link.AnswerBody;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.proxy.Proxies;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends requests to the identity provider. Unlike the library's own client, it limits the size and
 * the total time of an answer, and uses the server's HTTPS_PROXY. It follows no redirect. Safe for
 * all threads.
 */
final class ProviderHttp {
  static final int MAX_ANSWER_BYTES = 1 << 20;
  private static final int MAX_CLIENTS = 4;

  private record Route(String authority, Optional<InetSocketAddress> proxy) {}

  private final Duration timeout;

  /** Each has a thread, so they are reused. Guarded by this. */
  private final Map<Route, HttpClient> clients = BoundedMaps.map(MAX_CLIENTS);

  ProviderHttp(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * @param authority certificates in PEM; empty for those that Java trusts
   * @throws Problem 502 if there is no complete answer
   */
  HTTPResponse send(HTTPRequest request, String authority) {
    URI url = request.getURI();
    AnswerBody body = new AnswerBody(MAX_ANSWER_BYTES);
    CompletableFuture<HttpResponse<byte[]>> sent;
    try {
      Optional<Proxies.Proxy> proxy = Proxies.of(url, System.getenv());
      sent =
          client(new Route(authority, proxy.map(Proxies.Proxy::address)))
              .sendAsync(converted(request, proxy), headers -> body);
    } catch (IllegalArgumentException e) {
      throw failure(url, e);
    }
    try {
      return converted(sent.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException e) {
      throw failure(url, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Problem(503, "this server is stopping; repeat the request at another");
    } finally {
      body.cancel();
      sent.cancel(true);
    }
  }

  private synchronized HttpClient client(Route route) {
    return clients.computeIfAbsent(
        route,
        any ->
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(route.proxy().map(ProxySelector::of).orElse(HttpClient.Builder.NO_PROXY))
                .connectTimeout(timeout)
                .sslContext(CertificateAuthorities.context(route.authority()))
                .build());
  }

  private static HttpRequest converted(HTTPRequest request, Optional<Proxies.Proxy> proxy) {
    String body = request.getBody();
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(request.getURI())
            .method(
                request.getMethod().name(),
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    request
        .getHeaderMap()
        .forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
    proxy
        .filter(used -> !used.login().isEmpty())
        .ifPresent(used -> builder.header("Proxy-Authorization", used.authorization()));
    return builder.setHeader("Accept", "application/json").build();
  }

  /** All answers are read as JSON, since providers give their keys various media types. */
  private static HTTPResponse converted(HttpResponse<byte[]> answer) {
    HTTPResponse response = new HTTPResponse(answer.statusCode());
    response.setHeader("Content-Type", "application/json");
    response.setBody(new String(answer.body(), StandardCharsets.UTF_8));
    return response;
  }

  private Problem failure(URI url, Exception failure) {
    String reason = "can't be reached (no connection); check that it runs, and the firewall";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
        reason =
            "doesn't answer within %d s; check it, and the firewall".formatted(timeout.toSeconds());
        break;
      } else if (cause instanceof UnresolvedAddressException) {
        reason = "has an unknown host; check the name, and DNS";
      } else if (cause instanceof CertificateException) {
        reason =
            "has a certificate that isn't trusted (%s); use the name that is in it, and give its authority with --ca-file"
                .formatted(cause.getMessage());
        break;
      } else if (cause.getMessage() != null) {
        reason = "can't be reached (" + cause.getMessage() + "); check it, and the address";
      }
    }
    return SignInProblems.ofProvider("the identity provider at " + url + " " + reason);
  }
}
