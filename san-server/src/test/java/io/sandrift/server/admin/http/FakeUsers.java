package io.sandrift.server.admin.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** Users in memory. */
final class FakeUsers implements Users {

  /** Runs after each search for a token. */
  volatile Runnable afterLookup = () -> {};

  private final Map<String, User> users = new ConcurrentSkipListMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  @Override
  public List<User> list() {
    return new ArrayList<>(users.values());
  }

  @Override
  public Optional<User> ofToken(String token) {
    Optional<User> found =
        users.values().stream()
            .filter(user -> user.tokenHash().equals(Tokens.hash(token)))
            .findFirst();
    afterLookup.run();
    return found;
  }

  @Override
  public boolean add(User user) {
    return users.putIfAbsent(user.name(), user) == null;
  }

  @Override
  public Optional<User> update(String name, UnaryOperator<User> change) {
    Optional<User> changed =
        Optional.ofNullable(users.computeIfPresent(name, (key, user) -> change.apply(user)));
    listeners.forEach(Runnable::run);
    return changed;
  }

  @Override
  public boolean remove(String name) {
    boolean removed = users.remove(name) != null;
    listeners.forEach(Runnable::run);
    return removed;
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }
}
