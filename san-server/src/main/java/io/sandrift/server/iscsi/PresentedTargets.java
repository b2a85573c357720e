package io.sandrift.server.iscsi;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The targets that this server presents now, by name. Safe for all threads. */
public final class PresentedTargets {

  private final ConcurrentSkipListMap<String, Target> targets = new ConcurrentSkipListMap<>();
  private volatile Map<String, String> refusals = Map.of();
  private final Function<String, CompletableFuture<Boolean>> search;

  /**
   * @param search what a login to an unknown target waits for: this server may not know a new
   *     target yet, and initiators take "not found" for final. It doesn't block, completes soon,
   *     and never fails
   */
  public PresentedTargets(Function<String, CompletableFuture<Boolean>> search) {
    this.search = search;
  }

  /**
   * Completes with true when the target is presented or doesn't exist, and false if that is
   * unknown.
   */
  CompletableFuture<Boolean> search(String name) {
    return search.apply(name);
  }

  /** Presents a target from now on; one of the same name is replaced. */
  public void publish(Target target) {
    targets.put(target.name(), target);
  }

  /** Removes a target. Its existing sessions continue until they are dropped. */
  public void withdraw(String name) {
    targets.remove(name);
  }

  public @Nullable Target find(String name) {
    return targets.get(name);
  }

  /** See {@link TargetServer#refuseLogins}. */
  public void refuseLogins(Set<String> names, String reason) {
    refusals = names.stream().collect(Collectors.toUnmodifiableMap(name -> name, name -> reason));
  }

  /** Why a target takes no logins now; null if it does. */
  public @Nullable String refusal(Target target) {
    return refusals.get(target.name());
  }

  /** All targets, by name. */
  public List<Target> list() {
    return List.copyOf(targets.values());
  }
}
