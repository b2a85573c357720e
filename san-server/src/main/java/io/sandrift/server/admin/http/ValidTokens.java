package io.sandrift.server.admin.http;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of users and sign-ins that work now. A host's token, a pairing token and a copy pass
 * each remember their {@linkplain Exchange#issuer issuer}, and end with it. Answers from memory.
 * Safe for all threads.
 */
public final class ValidTokens {

  private final Users users;
  private final SignInTokens signIns;
  private final InstantSource clock;

  public ValidTokens(Users users, SignInTokens signIns, InstantSource clock) {
    this.users = users;
    this.signIns = signIns;
    this.clock = clock;
  }

  /** See {@link Tokens#hash}. */
  public Set<String> hashes() {
    Instant now = clock.instant();
    Set<String> hashes = new HashSet<>(signIns.validHashes());
    for (User user : users.list()) {
      Instant expires = user.expires();
      if (expires == null || now.isBefore(expires)) {
        hashes.add(user.tokenHash());
      }
    }
    return hashes;
  }

  /**
   * @param issuer null for one that can't end, or that release 0.8 hasn't recorded
   */
  public boolean hasEnded(@Nullable String issuer) {
    return issuer != null && !hashes().contains(issuer);
  }

  /** Calls {@code listener}, which must not block, whenever a token may have been revoked. */
  public void onChange(Runnable listener) {
    users.onChange(listener);
    signIns.onChange(listener);
  }
}
