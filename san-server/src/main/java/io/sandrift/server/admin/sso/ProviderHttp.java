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
  static final int MAX_ATTEMPTS = 3;
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration MAX_REPEAT_TIME = Duration.ofSeconds(2);

  private final Duration timeout;
  private final HttpSenders senders;

  ProviderHttp(Duration timeout) {
    this.timeout = timeout;
    this.senders = new HttpSenders(timeout, System.getenv());
  }

  /**
   * Repeats a request that has failed at once, as one does while a proxy changes to another server.
   *
   * @param authority certificates in PEM; empty for those that Java trusts
   * @throws Problem 502 if there is no complete answer, or it says that the provider is unavailable
   */
  HTTPResponse send(HTTPRequest request, String authority) {
    long deadline = System.nanoTime() + MAX_REPEAT_TIME.toNanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return sendOnce(request, authority);
      } catch (Problem problem) {
        if (!SignInProblems.isUnavailable(problem)
            || attempt == MAX_ATTEMPTS
            || System.nanoTime() - deadline > 0) {
          throw problem;
        }
      }
      try {
        Thread.sleep(PAUSE.toMillis() * attempt);
      } catch (InterruptedException e) {
        throw stopping();
      }
    }
  }

  /** As {@link #send}, without repeats. */
  HTTPResponse sendOnce(HTTPRequest request, String authority) {
    HttpAnswer answer;
    try {
      HttpSender http = senders.trusting(authority);
      answer = http.send(converted(request, http), MAX_ANSWER_BYTES, timeout);
    } catch (IOException | IllegalArgumentException e) {
      throw failure(request.getURI(), e);
    } catch (InterruptedException e) {
      throw stopping();
    }
    String provider = "the identity provider at " + request.getURI();
    if (answer.status() >= 500 || answer.status() == 429) {
      throw SignInProblems.unavailable(
          "%s answers HTTP %d; see its log".formatted(provider, answer.status()));
    }
    if (answer.isCut()) {
      throw SignInProblems.ofProvider(
          provider + " gives an answer that is too long; check the address");
    }
    return converted(answer);
  }

  private static Problem stopping() {
    Thread.currentThread().interrupt();
    return new Problem(503, "this server is stopping; repeat the request at another");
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
        return SignInProblems.ofProvider(
            "the identity provider at %s has a certificate that isn't trusted (%s); use the name that is in it, and give its authority with --ca-file"
                .formatted(url, cause.getMessage()));
      } else if (cause.getMessage() != null) {
        reason = "can't be reached (" + cause.getMessage() + "); check it, and the address";
      }
    }
    return SignInProblems.unavailable("the identity provider at " + url + " " + reason);
  }
}
