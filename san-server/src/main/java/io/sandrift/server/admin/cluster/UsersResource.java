package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Page;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.server.admin.http.User;
import io.sandrift.server.admin.http.Users;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.users.CallerView;
import io.sandrift.volume.api.users.QuotaRequest;
import io.sandrift.volume.api.users.UserList;
import io.sandrift.volume.api.users.UserRequest;
import io.sandrift.volume.api.users.UserTokenRequest;
import io.sandrift.volume.api.users.UserTokenView;
import io.sandrift.volume.api.users.UserView;
import io.sandrift.volume.listing.Order;
import io.sandrift.volume.listing.Slice;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/users}, which manages the admin API's users with their tokens and quotas, and
 * {@code /v1/whoami}, which identifies the caller.
 */
public final class UsersResource implements AdminResource {

  private static final Duration MAX_LIFETIME = Duration.ofDays(3650);

  private final Users users;
  private final InstantSource clock;

  public UsersResource(Users users, InstantSource clock) {
    this.users = Objects.requireNonNull(users);
    this.clock = Objects.requireNonNull(clock);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("users", "/v1/users")
        .link("whoami", "/v1/whoami")
        .get("/v1/whoami", Role.VIEWER.orPrefix(), UsersResource::whoami)
        .get("/v1/users", Role.ADMIN, this::list)
        .post("/v1/users", Role.ADMIN, this::create)
        .delete("/v1/users/{user}", Role.ADMIN, this::delete)
        .put("/v1/users/{user}/quota", Role.ADMIN, this::setQuota)
        .post("/v1/users/{user}/token", Role.ADMIN, this::rotate);
  }

  static void whoami(Exchange exchange) {
    Caller caller = exchange.caller();
    Scope scope = caller.scope();
    exchange.answer(
        new CallerView(
            caller.name(),
            caller.role().toString(),
            scope == null ? null : scope.prefix(),
            scope == null ? null : scope.quotaBytes()));
  }

  private void list(Exchange exchange) {
    Page page = exchange.page();
    List<User> all = users.list();
    Slice<User> slice = Order.byKey(User::name, false).slice(all, page.after(), 0, page.limit());
    exchange.answer(
        new UserList(
            slice.elements().stream().map(UsersResource::view).toList(),
            all.size(),
            slice.next().isEmpty() ? null : slice.next()));
  }

  private void create(Exchange exchange) {
    UserRequest body = exchange.body(UserRequest.class);
    String token = Tokens.make();
    User user;
    try {
      var now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
      user =
          new User(
              body.name(),
              Role.ofUser(body.role()),
              Tokens.hash(token),
              now,
              now,
              scope(body),
              body.expiresInSeconds()
                  .map(UsersResource::lifetime)
                  .filter(time -> !time.isZero())
                  .map(now::plus)
                  .orElse(null),
              maker(exchange));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
    if (!users.add(user)) {
      throw new Problem(
          409,
          "user-exists",
          "there is a user '"
              + user.name()
              + "' already, and the token can't be shown again; rotate it for a new one");
    }
    exchange.secret();
    exchange.created("/v1/users/" + user.name(), new UserTokenView(view(user), token));
  }

  private static Duration lifetime(long seconds) {
    if (seconds < 0 || seconds > MAX_LIFETIME.toSeconds()) {
      throw new Problem(
          422,
          "a token lasts up to "
              + MAX_LIFETIME.toDays()
              + " days; give 0 for one that never expires");
    }
    return Duration.ofSeconds(seconds);
  }

  private @Nullable Scope scope(UserRequest body) {
    if (body.prefix() == null) {
      if (body.quotaBytes().isPresent()) {
        throw new IllegalArgumentException(
            "a quota needs a prefix, which says whose volumes count");
      }
      return null;
    }
    Scope scope = new Scope(body.prefix(), body.quotaBytes().orElse(0L));
    for (User other : users.list()) {
      Scope theirs = other.scope();
      if (theirs != null && theirs.overlaps(scope)) {
        throw new Problem(
            409,
            "prefixes-overlap",
            "user '%s' has the prefix '%s', so one of the two could use the other's volumes; choose another prefix"
                .formatted(other.name(), theirs.prefix()));
      }
    }
    return scope;
  }

  private void setQuota(Exchange exchange) {
    User user = find(exchange);
    long bytes = exchange.body(QuotaRequest.class).quotaBytes();
    Scope scope = user.scope();
    if (scope == null) {
      throw new Problem(
          422, "a quota is 0 or more bytes, for a user who was created with a prefix");
    }
    User changed =
        users
            .update(user.name(), now -> now.withQuota(bytes))
            .orElseThrow(() -> missing(user.name()));
    exchange.changed(AnswerJson.write(view(user)), AnswerJson.write(view(changed)));
    exchange.answer(view(changed));
  }

  private void delete(Exchange exchange) {
    User user = find(exchange);
    if (!users.remove(user.name())) {
      throw missing(user.name());
    }
    exchange.done();
  }

  private void rotate(Exchange exchange) {
    Optional<Duration> lifetime =
        exchange
            .optionalBody(UserTokenRequest.class)
            .expiresInSeconds()
            .map(UsersResource::lifetime);
    User user = find(exchange);
    String token = Tokens.make();
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    User.Maker maker = maker(exchange);
    User changed =
        users
            .update(
                user.name(),
                former ->
                    former.withToken(
                        Tokens.hash(token), now, lifetime.orElse(former.lifetime()), maker))
            .orElseThrow(() -> missing(user.name()));
    exchange.secret();
    exchange.answer(new UserTokenView(view(changed), token));
  }

  /**
   * If a signed-in person has made the caller's own token, that person counts as the maker.
   * Otherwise they could hide a token by rotating it with itself, or by making a second one with
   * it.
   */
  private User.Maker maker(Exchange exchange) {
    Caller caller = exchange.caller();
    return users
        .ofToken(exchange.token())
        .map(User::madeBy)
        .filter(maker -> maker.subject() != null)
        .orElseGet(() -> new User.Maker(caller.name(), caller.subject()));
  }

  private User find(Exchange exchange) {
    String name = exchange.path("user");
    return users.list().stream()
        .filter(user -> user.name().equals(name))
        .findFirst()
        .orElseThrow(() -> missing(name));
  }

  private static Problem missing(String name) {
    return new Problem(404, "there is no user '" + Exchange.shortened(name) + "'");
  }

  private static UserView view(User user) {
    Scope scope = user.scope();
    User.Maker maker = user.madeBy();
    return new UserView(
        user.name(),
        user.role().toString(),
        user.created(),
        user.rotated(),
        scope == null ? null : scope.prefix(),
        scope == null ? null : scope.quotaBytes(),
        user.expires(),
        maker == null ? null : maker.name(),
        maker == null ? null : maker.subject());
  }
}
