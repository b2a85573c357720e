package io.sandrift.server.admin.http;

import io.sandrift.server.admin.http.connection.RequestLimits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Admin servers on a loopback address, without authentication or an audit log. */
final class OpenServers {
  private static final Users NO_USERS =
      new Users() {
        @Override
        public List<User> list() {
          return List.of();
        }

        @Override
        public Optional<User> ofToken(String token) {
          return Optional.empty();
        }

        @Override
        public boolean add(User user) {
          throw new UnsupportedOperationException("there are no users here");
        }

        @Override
        public Optional<User> update(String name, UnaryOperator<User> change) {
          throw new UnsupportedOperationException("there are no users here");
        }

        @Override
        public boolean remove(String name) {
          throw new UnsupportedOperationException("there are no users here");
        }

        @Override
        public void onChange(Runnable listener) {}
      };

  private OpenServers() {}

  static AdminServer at(InetSocketAddress address, List<AdminResource> resources) {
    return new AdminServer(
        address,
        null,
        authenticator(address.getAddress()),
        new MutationHandler(entry -> {}, "", InstantSource.system()),
        RequestLimits.DEFAULTS,
        resources);
  }

  static RequestAuthenticator authenticator(InetAddress listening) {
    return new RequestAuthenticator(
        listening, false, NO_USERS, SignInTokens.NONE, null, null, InstantSource.system());
  }
}
