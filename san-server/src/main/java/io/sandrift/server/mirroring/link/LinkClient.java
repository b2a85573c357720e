package io.sandrift.server.mirroring.link;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.http.HttpAnswer;
import io.sandrift.volume.http.HttpSender;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;

/**
 * Calls another site. It stays with one of that site's addresses until that fails. All failures are
 * {@link MirrorException}s that name the site.
 */
public final class LinkClient {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** An answer that brings less within each timeout counts as stalled. */
  private static final int MIN_PROGRESS_BYTES = 4096;

  private final String site;
  private final Endpoint endpoint;
  private final String secret;
  private final LongConsumer onReceived;
  private final HttpSender http;
  private final AtomicInteger preferred = new AtomicInteger();
  private final AtomicLong roundTripNanos = new AtomicLong(Duration.ofSeconds(1).toNanos());

  LinkClient(String site, Endpoint endpoint, String secret, LongConsumer onReceived) {
    this.site = site;
    this.endpoint = endpoint;
    this.secret = secret;
    this.onReceived = onReceived;
    this.http = HttpSender.direct(endpoint.tls(), CONNECT_TIMEOUT);
  }

  boolean leadsTo(Endpoint other, String otherSecret) {
    return endpoint.equals(other) && secret.equals(otherSecret);
  }

  /** The address that has answered last, unless a later call has failed there. */
  String preferredAddress() {
    return endpoint.addresses().get(preferred.get());
  }

  /** The time of the quickest call so far. */
  public Duration roundTrip() {
    return Duration.ofNanos(roundTripNanos.get());
  }

  public <Q, A> A call(LinkCall<Q, A> call, Q request) {
    return call(call, request, bytes -> {});
  }

  /**
   * Tries further addresses only within the call's timeout. The next call begins with the address
   * after the last one that failed.
   *
   * @param onAnswer gets the answer's size on the link
   */
  public <Q, A> A call(LinkCall<Q, A> call, Q request, LongConsumer onAnswer) {
    byte[] body = Json.bytes(request);
    try {
      return atAnyAddress(
          call.timeout(),
          address -> {
            HttpAnswer response =
                send(post(address, call, body).header("Authorization", "Bearer " + secret), call);
            onReceived.accept(response.body().length);
            onAnswer.accept(response.body().length);
            return decode(call, body, response);
          });
    } catch (IOException e) {
      throw new MirrorException(
          MirrorException.Reason.UNAVAILABLE,
          "site '%s' can't be reached at %s (%s)"
              .formatted(site, Words.listed(endpoint.addresses()), describe(e)),
          e);
    }
  }

  /**
   * Checks that the site answers at one of its addresses, with a certificate that is trusted. It
   * sends no secret, so it works before the sites are paired, and counts as no failed login there.
   *
   * @throws IOException the failure of the last address that was tried
   */
  void probe(Duration timeout) throws IOException {
    LinkCall<?, ?> call = LinkCall.STATE.within(timeout);
    atAnyAddress(
        timeout,
        address -> {
          HttpAnswer response = send(post(address, call, new byte[0]), call);
          int status = response.status();
          if ((status != 401 && status != 403)
              || !problem(response.body()).path("type").asText().startsWith("urn:sandrift:")) {
            throw new IOException("HTTP " + status + " isn't the answer of a site");
          }
          return response;
        });
  }

  @FunctionalInterface
  private interface Attempt<A> {
    A at(String address) throws IOException;
  }

  private <A> A atAnyAddress(Duration timeout, Attempt<A> attempt) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    int count = endpoint.addresses().size();
    for (int tried = 1; ; tried++) {
      int index = preferred.get();
      try {
        return attempt.at(endpoint.addresses().get(index));
      } catch (IOException e) {
        preferred.compareAndSet(index, (index + 1) % count);
        if (tried >= count || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
    }
  }

  /** The failure for an answer that doesn't fit its request. */
  public MirrorException malformed(String reason) {
    return MirrorException.unavailable(
        "site '%s' has sent a malformed answer (%s), and none of it was used", site, reason);
  }

  private HttpRequest.Builder post(String address, LinkCall<?, ?> call, byte[] body) {
    return http.request(URI.create(address + call.path()))
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofByteArray(body));
  }

  private HttpAnswer send(HttpRequest.Builder request, LinkCall<?, ?> call) throws IOException {
    long began = System.nanoTime();
    try {
      HttpAnswer response =
          http.send(request, call.maxAnswerBytes(), call.timeout(), MIN_PROGRESS_BYTES)
              .requireComplete();
      roundTripNanos.accumulateAndGet(System.nanoTime() - began, Math::min);
      return response;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MirrorException(MirrorException.Reason.UNAVAILABLE, "this server is stopping", e);
    }
  }

  private <A> A decode(LinkCall<?, A> call, byte[] request, HttpAnswer response)
      throws IOException {
    if (response.status() != 200) {
      throw refusal(call, response);
    }
    if (!response
        .headers()
        .allValues(LinkCodec.CHECKSUM_HEADER)
        .contains(LinkCodec.checksum(request, response.body()))) {
      throw malformed("its checksum is wrong");
    }
    try {
      return LinkCodec.decodeAnswer(call, response.body());
    } catch (IOException e) {
      throw malformed("it isn't a valid '" + call.name() + "' answer");
    }
  }

  /**
   * @throws IOException if another of the site's servers may answer
   */
  private MirrorException refusal(LinkCall<?, ?> call, HttpAnswer response) throws IOException {
    JsonNode problem = problem(response.body());
    String detail =
        ControlCharacters.escapeLine(Words.shortened(problem.path("detail").asText(), 400));
    int status = response.status();
    if (problem.path("type").asText().contains(":mirror-")) {
      return new MirrorException(
          status == 503 ? MirrorException.Reason.UNAVAILABLE : MirrorException.Reason.REFUSED,
          "at site '%s', %s".formatted(site, detail));
    }
    // After some wrong secrets, a server tells their sender to wait.
    if (status == 401
        || (status == 429 && response.headers().firstValue("Retry-After").isPresent())) {
      return call.equals(LinkCall.PAIR)
          ? MirrorException.refused(
              "the token has been used, or has expired; run 'sandrift mirror token' at site '%s' again",
              site)
          : MirrorException.refused(
              "site '%s' refuses this site's secret; run 'sandrift mirror token' there (with --replace if it still has the pair or its mirrors), and 'sandrift mirror pair --replace' here",
              site);
    }
    throw new IOException(detail.isEmpty() ? "HTTP " + status : detail);
  }

  private static JsonNode problem(byte[] body) {
    try {
      return Json.read(body, JsonNode.class);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  static String describe(IOException failure) {
    if (failure instanceof ConnectException) {
      return "no connection";
    }
    String reason =
        ControlCharacters.escapeLine(Words.shortened(String.valueOf(failure.getMessage()), 300));
    return failure instanceof SSLException ? "TLS has failed: " + reason : reason;
  }
}
