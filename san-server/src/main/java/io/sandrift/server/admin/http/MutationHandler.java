package io.sandrift.server.admin.http;

import io.sandrift.server.distribution.BoundedMaps;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.text.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs mutating requests, and audits the caller, the request and the outcome. A request repeated
 * with its {@code Idempotency-Key} gets the first response, and doesn't run again. Keys are local
 * to this server, and kept in memory for an hour. Safe for all threads.
 */
final class MutationHandler {

  private static final int MAX_KEYS = 1000;
  private static final int MAX_KEY_CHARACTERS = 200;
  private static final Duration KEY_RETENTION = Duration.ofHours(1);

  /** The total size of stored responses. Beyond it, the oldest are dropped early. */
  static final int MAX_KEPT_BYTES = 4 << 20;

  /** How many refused unauthenticated requests are audited each minute. */
  static final int MAX_UNAUTHENTICATED_PER_MINUTE = 10;

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Consumer<AuditEntry> audit;
  private final String server;
  private final InstantSource clock;

  /** Guarded by this. */
  private final Map<String, StoredRequest> known = BoundedMaps.map(MAX_KEYS);

  /** The start of the minute in which unauthenticated requests are counted. Guarded by this. */
  private Instant minute = Instant.EPOCH;

  /** The unauthenticated requests in that minute. Guarded by this. */
  private int unauthenticatedCount;

  /** Parsing a long body takes a lot of memory, so only one is handled at a time. */
  private final Semaphore longBody = new Semaphore(1);

  /**
   * @param fingerprint of the request
   * @param answer null while it is being carried out
   */
  private record StoredRequest(String fingerprint, Exchange.@Nullable Answer answer, Instant at) {
    int bytes() {
      return answer == null ? 0 : answer.body().length;
    }
  }

  MutationHandler(Consumer<AuditEntry> audit, String server, InstantSource clock) {
    this.audit = audit;
    this.server = server;
    this.clock = clock;
  }

  void carryOut(Exchange exchange, AdminRoutes.Endpoint endpoint) throws Exception {
    int status = 500;
    String detail = "";
    try {
      runLimitingLongBodies(exchange, endpoint);
      status = exchange.context().statusCode();
    } catch (Problem problem) {
      status = problem.status();
      detail = String.valueOf(problem.getMessage());
      throw problem;
    } catch (Exception e) {
      if (e instanceof LineageException refusal) {
        status = Problem.of(refusal).status();
      } else if (e instanceof VolumeRefusedException refusal) {
        status = Problem.of(refusal).status();
      } else if (e instanceof MirrorException refusal) {
        status = Problem.of(refusal).status();
      } else if (e instanceof CatalogException failure) {
        status = Problem.of(failure).status();
      }
      detail = String.valueOf(e.getMessage());
      throw e;
    } finally {
      audit.accept(AuditEntry.of(clock.instant(), server, exchange, status, detail));
    }
  }

  /**
   * Audits a request refused on entry. Unauthenticated callers can send any number, so only a few
   * of theirs are recorded each minute, in short form.
   */
  void refused(Exchange exchange, Problem problem) {
    String detail = String.valueOf(problem.getMessage());
    AuditEntry entry = AuditEntry.of(clock.instant(), server, exchange, problem.status(), detail);
    if (!AuditJson.isUnauthenticated(entry.view())) {
      audit.accept(entry);
      return;
    }
    int many = countUnauthenticated();
    if (many <= MAX_UNAUTHENTICATED_PER_MINUTE) {
      String last = "; more like it aren't recorded within this minute";
      audit.accept(
          entry.shortened(many == MAX_UNAUTHENTICATED_PER_MINUTE ? detail + last : detail));
    }
  }

  /** Audits a read request with a wrong token. The audit log limits their number. */
  void refusedToken(Exchange exchange, Problem problem) {
    audit.accept(
        AuditEntry.of(
            clock.instant(),
            server,
            exchange,
            problem.status(),
            String.valueOf(problem.getMessage())));
  }

  private synchronized int countUnauthenticated() {
    Instant now = clock.instant();
    if (Duration.between(minute, now).compareTo(MINUTE) >= 0) {
      minute = now;
      unauthenticatedCount = 0;
    }
    return ++unauthenticatedCount;
  }

  private void runLimitingLongBodies(Exchange exchange, AdminRoutes.Endpoint endpoint)
      throws Exception {
    if (!exchange.isLong()) {
      runIdempotently(exchange, endpoint);
      return;
    }
    if (!longBody.tryAcquire()) {
      exchange.skipBody();
      throw new Problem(
          503, "another request with a long body is being carried out; repeat this one after it");
    }
    try {
      runIdempotently(exchange, endpoint);
    } finally {
      longBody.release();
    }
  }

  private void runIdempotently(Exchange exchange, AdminRoutes.Endpoint endpoint) throws Exception {
    String given = exchange.context().header("Idempotency-Key");
    if (given == null) {
      endpoint.answer(exchange);
      return;
    }
    if (given.isBlank() || given.length() > MAX_KEY_CHARACTERS) {
      throw new Problem(
          400, "an Idempotency-Key has 1 to " + MAX_KEY_CHARACTERS + " characters; a UUID will do");
    }
    String key = exchange.caller().identity() + '\n' + given;
    String fingerprint = fingerprint(exchange);
    Exchange.Answer before = begin(key, fingerprint);
    if (before != null) {
      exchange.context().header("Idempotency-Replayed", "true");
      exchange.repeat(before);
      return;
    }
    Exchange.Answer answer = null;
    try {
      endpoint.answer(exchange);
      answer = exchange.answered();
    } finally {
      end(key, fingerprint, answer);
    }
  }

  private synchronized Exchange.@Nullable Answer begin(String key, String fingerprint) {
    StoredRequest before = known.get(key);
    if (before == null || before.at().plus(KEY_RETENTION).isBefore(clock.instant())) {
      known.put(key, new StoredRequest(fingerprint, null, clock.instant()));
      return null;
    }
    if (!before.fingerprint().equals(fingerprint)) {
      throw new Problem(
          422, "key-reused", "this Idempotency-Key was another request's; make a new one for each");
    }
    if (before.answer() == null) {
      throw new Problem(
          409,
          "still-under-way",
          "the request with this Idempotency-Key is still in progress; repeat it later");
    }
    return before.answer();
  }

  /** A failed response, or one with a secret, isn't stored, so the request may run again. */
  private synchronized void end(String key, String fingerprint, Exchange.@Nullable Answer answer) {
    if (answer == null) {
      known.remove(key);
    } else {
      known.put(key, new StoredRequest(fingerprint, answer, clock.instant()));
      forgetOldest();
    }
  }

  private void forgetOldest() {
    long bytes = known.values().stream().mapToLong(StoredRequest::bytes).sum();
    for (Iterator<StoredRequest> oldest = known.values().iterator(); bytes > MAX_KEPT_BYTES; ) {
      long freed = oldest.next().bytes();
      if (freed > 0) {
        oldest.remove();
        bytes -= freed;
      }
    }
  }

  private static String fingerprint(Exchange exchange) {
    MessageDigest digest = Hashes.sha256();
    digest.update(exchange.line().getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(digest.digest(exchange.bytes()));
  }
}
