package io.sandrift.server.admin.http;

import io.javalin.http.HttpStatus;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.ProblemView;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The exception that an admin API endpoint throws to answer with an error. It holds the HTTP
 * status, and a sentence that says what is wrong and what to do. The client receives it as {@code
 * application/problem+json} (RFC 9457).
 */
public final class Problem extends RuntimeException {

  /** The prefix of problem types; docs/api.md lists the types. */
  public static final String TYPES = "urn:sandrift:problem:";

  static final String CONTENT_TYPE = "application/problem+json";

  /** Matches the class name at the start of an exception's text, which users shouldn't see. */
  private static final Pattern CLASS_NAME =
      Pattern.compile("\\b([a-z][a-z0-9_]*\\.)+[A-Z][\\w$]*(Exception|Error): ");

  private final int status;
  private final String type;

  /**
   * @param status 400 to 599; the type is named after it
   * @param detail what is wrong and what to do, without a full stop
   */
  public Problem(int status, String detail) {
    this(status, slug(status), detail);
  }

  /**
   * @param type an identifier by which programs recognise this problem, such as {@code
   *     volume-in-use}; it never changes its meaning
   */
  public Problem(int status, String type, String detail) {
    super(CLASS_NAME.matcher(detail).replaceAll(""), null, false, false);
    this.status = status;
    this.type = type;
  }

  /**
   * Runs code that interprets a request.
   *
   * @throws Problem with that status and the code's message, if it refuses an argument
   */
  public static <T> T checked(int status, Supplier<T> interpretation) {
    try {
      return interpretation.get();
    } catch (IllegalArgumentException e) {
      throw new Problem(status, String.valueOf(e.getMessage()));
    }
  }

  /** Only an outage is answered with 503, which tells programs to repeat the request. */
  public static Problem of(CatalogException failure) {
    String detail = String.valueOf(failure.getMessage());
    if (failure instanceof DamagedCatalogException) {
      return new Problem(500, "catalog-damaged", detail);
    }
    return failure instanceof CatalogRefusedException
        ? new Problem(409, "catalog-refused", detail)
        : new Problem(503, detail);
  }

  /** Converts the refusal of a snapshot, a clone or a rollback. */
  static Problem of(LineageException refusal) {
    String detail = String.valueOf(refusal.getMessage());
    return switch (refusal.reason()) {
      case NOT_FOUND -> new Problem(404, detail);
      case EXISTS -> new Problem(409, "snapshot-exists", detail);
      case REFUSED -> new Problem(409, "snapshot-refused", detail);
      case HELD -> new Problem(409, "snapshot-held", detail);
      case BUSY -> new Problem(503, "snapshot-busy", detail);
    };
  }

  static Problem of(VolumeRefusedException refusal) {
    String detail = String.valueOf(refusal.getMessage());
    return switch (refusal.reason()) {
      case GONE -> new Problem(404, detail);
      case DELETED -> new Problem(409, "volume-deleted", detail);
      case INCOMPLETE -> new Problem(409, "volume-incomplete", detail);
      case PROTECTED -> new Problem(409, "volume-protected", detail);
      case NAME_TAKEN -> new Problem(409, "volume-exists", detail);
    };
  }

  static Problem of(MirrorException refusal) {
    String detail = String.valueOf(refusal.getMessage());
    return switch (refusal.reason()) {
      case NOT_FOUND -> new Problem(404, "mirror-not-found", detail);
      case INVALID -> new Problem(422, "mirror-invalid", detail);
      case REFUSED -> new Problem(409, "mirror-refused", detail);
      case CATCHING_UP -> new Problem(409, "mirror-catching-up", detail);
      case UNAVAILABLE, SUPERSEDED -> new Problem(503, "mirror-unavailable", detail);
    };
  }

  public int status() {
    return status;
  }

  /** The body of an answer of {@link #CONTENT_TYPE}. */
  byte[] body() {
    return (AnswerJson.write(view()) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** The problem in the JSON form of RFC 9457. */
  public ProblemView view() {
    return new ProblemView(
        TYPES + type,
        HttpStatus.forStatus(status).getMessage(),
        status,
        String.valueOf(getMessage()));
  }

  /** {@code not-found} for 404. */
  private static String slug(int status) {
    return HttpStatus.forStatus(status)
        .getMessage()
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z]+", "-");
  }

  /**
   * Refuses a host's token. It doesn't reveal the exact reason, since the sender is
   * unauthenticated.
   */
  public static Problem ofHostToken() {
    return new Problem(
        401,
        "invalid-host-token",
        "the token has been used, has expired, was revoked, or is not for this; an administrator makes a new one with 'sandrift attachment token VOLUME'");
  }
}
