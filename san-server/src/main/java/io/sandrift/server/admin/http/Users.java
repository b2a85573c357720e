package io.sandrift.server.admin.http;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The store of the admin API's user accounts. Safe for all threads; changes wait for ZooKeeper. */
public interface Users {

  /** All users, by name. */
  List<User> list();

  /** The prefixes to which users are confined. Answered from memory. */
  default List<String> prefixes() {
    return list().stream()
        .flatMap(user -> Stream.ofNullable(user.scope()))
        .map(Scope::prefix)
        .toList();
  }

  /** The user with this token. Answered from memory, so it works without ZooKeeper. */
  default Optional<User> ofToken(String token) {
    String hash = Tokens.hash(token);
    // All users are compared, so that the time gives nothing away.
    return list().stream()
        .filter(user -> Tokens.same(hash, user.tokenHash()))
        .reduce((earlier, later) -> later);
  }

  /**
   * @return false if there is a user of that name already
   */
  boolean add(User user);

  /**
   * Changes a user by compare-and-set.
   *
   * @return the changed user; empty if there is none
   */
  Optional<User> update(String name, UnaryOperator<User> change);

  /**
   * @return false if there is none
   */
  boolean remove(String name);

  /** Calls {@code listener} whenever a user or a token may have changed. */
  void onChange(Runnable listener);
}
