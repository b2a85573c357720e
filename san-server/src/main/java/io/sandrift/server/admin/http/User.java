package io.sandrift.server.admin.http;

import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An admin API account, of a person or a program.
 *
 * @param name 1 to 63 lower-case letters, digits and inner {@code -._@+}, so that it can be an
 *     email address
 * @param role what they may do; never {@link Role#ANYONE}
 * @param tokenHash SHA-256 of the token, in hexadecimal: the token itself is kept nowhere
 * @param created when the user was made
 * @param rotated when the present token was made
 * @param scope null if the role holds for the whole cluster
 * @param expires when the token stops working; null for never
 * @param madeBy who made the present token; null if release 0.7 or an older one made it
 */
public record User(
    String name,
    Role role,
    String tokenHash,
    Instant created,
    Instant rotated,
    @Nullable Scope scope,
    @Nullable Instant expires,
    @Nullable Maker madeBy) {

  /** The {@link Caller} who made a token, or the signed-in person who made that caller's token. */
  public record Maker(String name, @Nullable String subject) {}

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._@+-]{0,61}[a-z0-9])?");

  public User {
    requireName(name);
    if (role == Role.ANYONE) {
      throw new IllegalArgumentException("a user's role is viewer, operator or admin");
    }
  }

  /**
   * @param lifetime of the token; zero for no end
   */
  public User withToken(String hash, Instant now, Duration lifetime, Maker maker) {
    return new User(
        name,
        role,
        hash,
        created,
        now,
        scope,
        lifetime.isZero() ? null : now.plus(lifetime),
        maker);
  }

  /** For how long the present token was made; zero if it has no end. */
  public Duration lifetime() {
    return expires == null ? Duration.ZERO : Duration.between(rotated, expires);
  }

  /** Leaves a user without a scope as it is. */
  public User withQuota(long bytes) {
    return scope == null
        ? this
        : new User(
            name,
            role,
            tokenHash,
            created,
            rotated,
            new Scope(scope.prefix(), bytes),
            expires,
            madeBy);
  }

  /** The name, if a user can have it. */
  static String requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "user name '"
              + Exchange.shortened(name)
              + "' is not 1 to 63 lower-case letters, digits and inner hyphens, dots,"
              + " underscores, '@' or '+'");
    }
    return name;
  }

  @Override
  public String toString() {
    return name + " (" + role + ")";
  }
}
