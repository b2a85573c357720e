package io.sandrift.server.admin.http;

import io.javalin.http.Context;
import io.sandrift.volume.files.LocalToken;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates callers and determines their role: the one place where requests are admitted or
 * refused.
 *
 * <p>Users authenticate with a token, {@code Authorization: Bearer}. There are no cookies, so a
 * browser never authenticates implicitly for a page. Without authentication (on a loopback address,
 * if a setting says so), requests must name a loopback host, and changes sent by another site's
 * page are refused. This prevents DNS rebinding and CSRF.
 */
public final class RequestAuthenticator {

  /** Streams of events that are open at a time; each costs memory and some work. */
  static final int MAX_STREAMS = 64;

  /** The limit for one user: about as many pages as a person keeps open. */
  static final int MAX_STREAMS_OF_USER = 16;

  /** The wrong tokens that one address may send in a minute. */
  static final int MAX_FAILURES = 10;

  private static final String INVALID_TOKEN = "Bearer realm=\"sandrift\", error=\"invalid_token\"";

  /**
   * The user of an open stream.
   *
   * @param token the token that opened the stream; empty if there was none
   */
  private record Listener(String user, String token) {}

  /** The holder of a token, and its end if it has one. Both come from one lookup. */
  private record Known(Caller caller, @Nullable Instant expires) {}

  private final InetAddress listening;
  private final boolean asksForToken;
  private final Users users;
  private final SignInTokens signIns;
  private final InstantSource clock;
  private final @Nullable String firstTokenHash;
  private final @Nullable LocalToken localToken;
  private final AddressRateLimiter failures;

  private final Map<EventStream, Listener> streams = new ConcurrentHashMap<>();

  /**
   * @param listening where the API listens
   * @param asksForToken whether a loopback address asks for tokens too; others always do
   * @param firstToken a bootstrap token with the admin role, from the settings; it works before any
   *     user exists
   * @param localToken the file that holds {@code firstToken}, if the server has made that itself
   */
  public RequestAuthenticator(
      InetAddress listening,
      boolean asksForToken,
      Users users,
      SignInTokens signIns,
      @Nullable String firstToken,
      @Nullable LocalToken localToken,
      InstantSource clock) {
    this.localToken = localToken;
    this.listening = Objects.requireNonNull(listening);
    this.asksForToken = asksForToken || !listening.isLoopbackAddress();
    this.users = users;
    this.signIns = signIns;
    this.clock = clock;
    this.firstTokenHash = firstToken == null ? null : Tokens.hash(firstToken);
    this.failures = new AddressRateLimiter(MAX_FAILURES, clock);
    users.onChange(this::closeStreams);
    signIns.onChange(this::closeStreams);
  }

  /**
   * Called before every request, also for paths that don't exist.
   *
   * @throws Problem if the request is refused
   */
  void admit(Context context) {
    context.header("X-Content-Type-Options", "nosniff");
    context.header("Cache-Control", "no-store");
    // The HTTP library would let this header turn a GET into a DELETE behind the route's role.
    if (context.header("X-HTTP-Method-Override") != null) {
      throw new Problem(400, "X-HTTP-Method-Override isn't supported; send the method itself");
    }
  }

  /**
   * Identifies the sender: a program, or one of the server's own pages.
   *
   * @throws Problem 401, 403, 421 or 429 if the sender may not act in this role
   */
  Caller caller(Context context, RouteRule rule) {
    Role needed = rule.role();
    if (!asksForToken) {
      requireLoopbackHost(context);
    }
    requireSameOrigin(context);
    String address = context.req().getRemoteAddr();
    Optional<String> token = token(context);
    if (needed == Role.ANYONE) {
      return new Caller("anyone", Role.ANYONE, address);
    }
    if (token.isEmpty()) {
      if (asksForToken) {
        context.header("WWW-Authenticate", "Bearer realm=\"sandrift\"");
        if (localToken != null && context.header(LocalToken.HEADER) != null) {
          context.header(LocalToken.HEADER, localToken.header());
        }
        throw new Problem(
            401,
            "this needs a token of the role "
                + needed
                + ", as Authorization: Bearer TOKEN; for commands set SANDRIFT_TOKEN, or keep it in"
                + " a file that SANDRIFT_TOKEN_FILE names ('sandrift user create' makes one)"
                + (signIns.isEnabled() ? ", or run 'sandrift login'" : "")
                + (localToken == null
                    ? ""
                    : ". Commands of root and of the server's user find a token in %s by themselves, since release 0.9; admin.require-token=false lets all local users in"
                        .formatted(localToken.file())));
      }
      return new Caller("local", Role.ADMIN, address);
    }
    // A valid token is accepted even from a blocked address: many hosts may share an
    // address, and a token is too long to guess.
    Known known = known(token.get(), address).orElse(null);
    if (known == null) {
      boolean isOfHost = token.get().startsWith(Tokens.HOST_PREFIX);
      Optional<String> host =
          token.get().startsWith(rule.hosts().prefix())
              ? rule.hosts().identify(context.pathParamMap(), token.get())
              : Optional.empty();
      if (host.isPresent()) {
        return new Caller(host.get(), Role.ANYONE, address);
      }
      long blocked = failures.tryCount(address).toSeconds();
      if (blocked > 0) {
        context.header("Retry-After", Long.toString(blocked));
        throw new Problem(
            429, "too many wrong tokens came from " + address + "; repeat in " + blocked + " s");
      }
      context.header("WWW-Authenticate", INVALID_TOKEN);
      throw isOfHost
          ? Problem.ofHostToken()
          : new Problem(
              401,
              "invalid-token",
              "the token is unknown; it may have been rotated or its user deleted"
                  + (signIns.isEnabled()
                      ? ". If your sign-in has expired or was ended, run 'sandrift login'"
                      : ""));
    }
    Caller caller = known.caller();
    Instant expires = known.expires();
    if (expires != null && !clock.instant().isBefore(expires)) {
      context.header("WWW-Authenticate", INVALID_TOKEN);
      throw new Problem(
          401,
          "invalid-token",
          caller.subject() != null
              ? "your sign-in expired at %s; run 'sandrift login'".formatted(expires)
              : "the token expired at %s; an admin gets a new one with 'sandrift user rotate %s'"
                  .formatted(expires, caller.name()));
    }
    if (!caller.role().covers(needed)) {
      throw new Problem(
          403,
          "user '"
              + caller.name()
              + "' is "
              + caller.role()
              + ", and this needs "
              + needed
              + (caller.subject() == null
                  ? "; an admin can make a user of that role"
                  : "; the role comes from your groups at the time of the sign-in"));
    }
    return caller;
  }

  /**
   * The sender of a request that {@link #caller} has refused. An unauthenticated sender has an
   * empty name.
   */
  Caller refusedCaller(Context context) {
    Caller unauthenticated = new Caller("", Role.ANYONE, context.req().getRemoteAddr());
    try {
      return token(context)
          .flatMap(token -> known(token, unauthenticated.address()))
          .map(Known::caller)
          .orElse(unauthenticated);
    } catch (Problem malformed) {
      return unauthenticated;
    }
  }

  /**
   * @throws Problem 429 or 503 if there are too many streams, this user's or all, to open another
   */
  void requireStreamSlot(Caller caller) {
    if (streams.size() >= MAX_STREAMS) {
      throw new Problem(503, MAX_STREAMS + " streams of events are open; close some first");
    }
    long own = streams.values().stream().filter(by -> by.user().equals(caller.identity())).count();
    if (own >= MAX_STREAMS_OF_USER) {
      throw new Problem(
          429, "user '" + caller.name() + "' has " + own + " streams of events open; close some");
    }
  }

  /** Remembers a stream, so that it ends with the token that it was opened with. */
  void opened(Context context, Caller caller, EventStream stream) {
    streams.put(stream, new Listener(caller.identity(), token(context).orElse("")));
    stream.onEnd(() -> streams.remove(stream));
    token(context)
        .flatMap(token -> known(token, ""))
        .map(Known::expires)
        .ifPresent(end -> stream.closeAfter(Duration.between(clock.instant(), end)));
    // The token may have ended between the request and now.
    closeStreams();
  }

  private void closeStreams() {
    streams.forEach(
        (stream, listener) -> {
          if (!listener.token().isEmpty() && known(listener.token(), "").isEmpty()) {
            stream.close();
          }
        });
  }

  /** Whether it is the token from this server's settings, which other servers may not know. */
  boolean isFirstToken(String token) {
    return firstTokenHash != null && Tokens.same(firstTokenHash, Tokens.hash(token));
  }

  private Optional<Known> known(String token, String address) {
    if (isFirstToken(token)) {
      return Optional.of(new Known(new Caller("token-file", Role.ADMIN, address), null));
    }
    return users
        .ofToken(token)
        .map(user -> known(user, address))
        .or(() -> signIns.ofToken(token).map(person -> known(person, address)));
  }

  private static Known known(User user, String address) {
    return new Known(
        new Caller(user.name(), user.role(), address, user.scope(), null), user.expires());
  }

  private static Known known(SignInTokens.Holder person, String address) {
    return new Known(
        new Caller(person.name(), person.role(), address, null, person.subject()),
        person.expires());
  }

  static Optional<String> token(Context context) {
    String header = context.header("Authorization");
    if (header == null) {
      return Optional.empty();
    }
    if (!header.regionMatches(true, 0, "Bearer ", 0, 7) || header.length() > 600) {
      throw new Problem(401, "only Authorization: Bearer TOKEN is understood");
    }
    return Optional.of(header.substring(7).strip());
  }

  private void requireLoopbackHost(Context context) {
    String host = Optional.ofNullable(context.header("Host")).orElse("");
    String name = host.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
    if (!name.equals("localhost")
        && !name.equals("[::1]")
        && !name.matches("127\\.[0-9]+\\.[0-9]+\\.[0-9]+")
        && !name.equals(listening.getHostAddress().toLowerCase(Locale.ROOT))) {
      throw new Problem(
          421,
          "this server answers requests to localhost only; ask for http://127.0.0.1:"
              + context.req().getLocalPort());
    }
  }

  /**
   * Refuses a change that another site's page has sent. Browsers send a request's origin; other
   * programs don't.
   */
  private static void requireSameOrigin(Context context) {
    String method = context.req().getMethod();
    if (method.equals("GET") || method.equals("HEAD")) {
      return;
    }
    String site = context.header("Sec-Fetch-Site");
    boolean foreign = site != null && !site.equals("same-origin") && !site.equals("none");
    String origin = context.header("Origin");
    if (origin != null) {
      String host = Optional.ofNullable(context.header("Host")).orElse("");
      foreign |= !host.equalsIgnoreCase(authority(origin));
    }
    if (foreign) {
      throw new Problem(
          403,
          "foreign-page",
          "another site's page may not change anything here; use the server's");
    }
  }

  private static @Nullable String authority(String origin) {
    try {
      return URI.create(origin).getAuthority();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
