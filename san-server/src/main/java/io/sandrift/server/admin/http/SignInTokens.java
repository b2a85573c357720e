package io.sandrift.server.admin.http;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The tokens that people have received through single sign-on. Answers from memory, so no request
 * waits for the identity provider. Safe for all threads.
 */
public interface SignInTokens {

  /** For a server that accepts only its users' tokens. */
  SignInTokens NONE =
      new SignInTokens() {
        @Override
        public boolean isEnabled() {
          return false;
        }

        @Override
        public Optional<Holder> ofToken(String token) {
          return Optional.empty();
        }

        @Override
        public List<String> validHashes() {
          return List.of();
        }

        @Override
        public void onChange(Runnable listener) {}
      };

  /** The person to whom a token was given. */
  record Holder(String name, String subject, Role role, Instant expires) {}

  boolean isEnabled();

  /** Empty if the token is unknown, or its sign-in was ended. It may have expired. */
  Optional<Holder> ofToken(String token);

  /** The hashes of the tokens that work now. */
  List<String> validHashes();

  /** Calls {@code listener} whenever a sign-in may have ended. */
  void onChange(Runnable listener);
}
