package io.sandrift.server.admin.sso;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.SignInTokens;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.text.Hashes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;

/**
 * Stores the settings of single sign-on, the sign-ins and the used nonces in ZooKeeper, and keeps
 * copies in memory.
 *
 * <p>Each use of a token checks its sign-in against the current settings. So a change of the
 * settings ends sign-ins at once, and {@link #deleteEnded} only frees their space. Safe for all
 * threads.
 */
final class SsoTables implements SignInTokens, AutoCloseable {
  static final int MAX_SIGN_INS = 2000;

  /** Keeps one person from using up all sign-ins. Each tab of the dashboard has one. */
  static final int MAX_SIGN_INS_OF_PERSON = 20;

  private static final int MAX_NONCES = 10_000;
  private static final int FORMAT = 1;
  private static final String SETTINGS = "settings";

  /** A nonce that has led to a sign-in. It is kept until no server accepts its ticket. */
  private record UsedNonce(Instant keptUntil) {}

  private final ZnodeTable<SsoSettings> settings;
  private final ZnodeTable<SignIn> signIns;
  private final ZnodeTable<UsedNonce> nonces;
  private final CheckedClock clock;

  SsoTables(CuratorFramework zookeeper, CheckedClock clock) {
    this.settings = table(zookeeper, ZnodeTree.SSO, SsoSettings.class);
    this.signIns = table(zookeeper, ZnodeTree.SIGN_INS, SignIn.class);
    this.nonces = table(zookeeper, ZnodeTree.SIGN_IN_NONCES, UsedNonce.class);
    this.clock = clock;
  }

  private static <T> ZnodeTable<T> table(
      CuratorFramework zookeeper, ZnodeTree tree, Class<T> type) {
    return ZnodeTable.beneath(
        zookeeper, tree.path(), ZnodeTable.Format.json(FORMAT, type, CatalogException::ofTable));
  }

  void start() {
    settings.start();
    signIns.start();
    nonces.start();
  }

  Optional<SsoSettings> settings() {
    return settings.cached(SETTINGS);
  }

  /** As {@link #settings}, but waits for ZooKeeper. */
  Optional<SsoSettings> readSettings() {
    return settings.read(SETTINGS);
  }

  /**
   * Deletes ended sign-ins before and after the change, so that a rule that is added again can't
   * revive one.
   */
  SsoSettings change(Function<Optional<SsoSettings>, SsoSettings> change) {
    deleteEnded();
    SsoSettings changed =
        settings.update(SETTINGS, before -> Optional.of(change.apply(before))).orElseThrow();
    deleteEnded();
    return changed;
  }

  void switchOff() {
    settings.delete(SETTINGS);
    deleteEnded();
  }

  /** The listener must not block. */
  void onSettingsChange(Runnable listener) {
    settings.onChange(key -> listener.run());
  }

  @Override
  public boolean isEnabled() {
    return settings().isPresent();
  }

  @Override
  public Optional<Holder> ofToken(String token) {
    return signInOf(token)
        .map(found -> new Holder(found.name(), found.subject(), found.role(), found.expires()));
  }

  @Override
  public List<String> validHashes() {
    return valid().stream().map(SignIn::tokenHash).toList();
  }

  Optional<SignIn> signInOf(String token) {
    String hash = Tokens.hash(token);
    return signIns
        .cached(SignIn.idOf(hash))
        .filter(found -> Tokens.same(hash, found.tokenHash()) && isAllowed(found, settings()));
  }

  @Override
  public void onChange(Runnable listener) {
    onSettingsChange(listener);
    signIns.onChange(id -> listener.run());
  }

  /** The sign-ins whose tokens work now. */
  List<SignIn> valid() {
    Instant now = clock.instant();
    return signIns.cached().values().stream()
        .filter(each -> now.isBefore(each.expires()) && isAllowed(each, settings()))
        .toList();
  }

  /**
   * Records a nonce for all servers.
   *
   * @return false if it was used before
   */
  boolean use(String nonce, Instant keptUntil) {
    if (nonces.cached().size() >= MAX_NONCES) {
      throw new Problem(
          429, MAX_NONCES + " sign-ins were made in the last minutes; repeat this one later");
    }
    return nonces.create(Hashes.hex(nonce, 16), new UsedNonce(keptUntil));
  }

  /** Adds a sign-in, and ends that person's oldest if they have too many. */
  void add(SignIn signIn) {
    List<SignIn> valid = valid();
    List<SignIn> surplus =
        valid.stream()
            .filter(each -> each.subject().equals(signIn.subject()))
            .sorted(Comparator.comparing(SignIn::created).reversed())
            .skip(MAX_SIGN_INS_OF_PERSON - 1)
            .toList();
    if (valid.size() - surplus.size() >= MAX_SIGN_INS) {
      throw new Problem(
          409,
          "too-many-sign-ins",
          "there are %d sign-ins; an admin can end some with 'sandrift sso end'"
              .formatted(MAX_SIGN_INS));
    }
    surplus.forEach(each -> end(each.id()));
    signIns.put(signIn.id(), signIn);
  }

  /**
   * Applies the provider's latest answer to a person's sign-ins. Those that may do more than this
   * role end. The others no longer count as members of the groups that the person has left.
   */
  void reassess(String subject, Role role, List<RoleMapping.Rule> matched) {
    for (SignIn each : valid()) {
      if (each.subject().equals(subject)
          && !(role.covers(each.role()) && each.matched().equals(matched))) {
        signIns.update(
            each.id(),
            stored ->
                stored.filter(old -> role.covers(old.role())).map(old -> old.withMatched(matched)));
      }
    }
  }

  /** Returns the sign-in that was ended; empty if there is none. */
  Optional<SignIn> end(String id) {
    Optional<SignIn> found = signIns.read(id);
    found.ifPresent(any -> signIns.delete(id));
    return found;
  }

  /** Deletes what has expired, and the sign-ins that the settings don't allow. */
  void deleteEnded() {
    Instant past = clock.earliest();
    List<SignIn> all = List.copyOf(signIns.cached().values());
    // The cached settings may be older than a sign-in that another server has admitted.
    Optional<SsoSettings> current = all.isEmpty() ? Optional.empty() : readSettings();
    for (SignIn each : all) {
      if (each.expires().isBefore(past) || !isAllowed(each, current)) {
        signIns.delete(each.id());
      }
    }
    nonces
        .cached()
        .forEach(
            (hash, used) -> {
              if (used.keptUntil().isBefore(past)) {
                nonces.delete(hash);
              }
            });
  }

  private static boolean isAllowed(SignIn signIn, Optional<SsoSettings> settings) {
    return settings.isPresent() && settings.get().allows(signIn);
  }

  @Override
  public void close() {
    nonces.close();
    signIns.close();
    settings.close();
  }
}
