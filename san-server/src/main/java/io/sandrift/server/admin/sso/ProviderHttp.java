package io.sandrift.server.admin.sso;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.volume.http.HttpAnswer;
import io.sandrift.volume.http.HttpSender;
import io.sandrift.volume.http.HttpSenders;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;

/**
 * Sends requests to the identity provider. Unlike the library's own client, it limits the size and
 * the total time of an answer, and uses the server's HTTPS_PROXY. It follows no redirect. Safe for
 * all threads.
 */
final class ProviderHttp {
  static final int MAX_ANSWER_BYTES = 1 << 20;

  private final Duration timeout;
  private final HttpSenders senders;

  ProviderHttp(Duration timeout) {
    this.timeout = timeout;
    this.senders = new HttpSenders(timeout, System.getenv());
  }

  /**
   * @param authority certificates in PEM; empty for those that Java trusts
   * @throws Problem 502 if there is no complete answer
   */
  HTTPResponse send(HTTPRequest request, String authority) {
    try {
      HttpSender http = senders.trusting(authority);
      return converted(
          http.send(converted(request, http), MAX_ANSWER_BYTES, timeout).requireComplete());
    } catch (IOException | IllegalArgumentException e) {
      throw failure(request.getURI(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Problem(503, "this server is stopping; repeat the request at another");
    }
  }

  private static HttpRequest.Builder converted(HTTPRequest request, HttpSender http) {
    String body = request.getBody();
    HttpRequest.Builder builder =
        http.request(request.getURI())
            .method(
                request.getMethod().name(),
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    request
        .getHeaderMap()
        .forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
    return builder.setHeader("Accept", "application/json");
  }

  /** All answers are read as JSON, since providers give their keys various media types. */
  private static HTTPResponse converted(HttpAnswer answer) {
    HTTPResponse response = new HTTPResponse(answer.status());
    response.setHeader("Content-Type", "application/json");
    response.setBody(new String(answer.body(), StandardCharsets.UTF_8));
    return response;
  }

  private Problem failure(URI url, Exception failure) {
    String reason = "can't be reached (no connection); check that it runs, and the firewall";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof HttpTimeoutException) {
        reason =
            "doesn't answer within %d s; check it, and the firewall".formatted(timeout.toSeconds());
        break;
      } else if (cause instanceof UnknownHostException) {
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
