package io.sandrift.server.iscsi.access;

import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.iscsi.text.IscsiName;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Who may use one volume. Immutable.
 *
 * @param isOpen whether initiators are allowed unless a rule denies them; if false, a rule must
 *     allow them
 * @param rules at most {@link #MOST_RULES}
 * @param chapUsers whose secrets are accepted, by name, sealed; when there is one, everybody must
 *     be one of them
 * @param mutual what the target proves itself with; null when it doesn't
 * @param tied which initiators may be a CHAP user: those that one of its patterns is for; a user
 *     that isn't here, every initiator
 */
public record AccessList(
    boolean isOpen,
    List<AccessRule> rules,
    SortedMap<String, String> chapUsers,
    @Nullable Mutual mutual,
    SortedMap<String, List<InitiatorPattern>> tied) {

  /** More would make the list's znode, and each login, heavy. */
  public static final int MOST_RULES = 256;

  /** The same for CHAP users. */
  public static final int MOST_USERS = 64;

  /** And for the patterns that one of them is tied to. */
  public static final int MOST_PATTERNS = 64;

  /** Lets nobody in. */
  public static final AccessList CLOSED = new AccessList(false);

  /** Lets everybody in. */
  public static final AccessList OPEN = new AccessList(true);

  /** The target's own CHAP name, and its sealed secret. */
  public record Mutual(String name, String sealed) {}

  private AccessList(boolean isOpen) {
    this(isOpen, List.of(), new TreeMap<>(), null, new TreeMap<>());
  }

  public AccessList {
    rules = List.copyOf(rules);
    chapUsers = new TreeMap<>(chapUsers);
    tied = new TreeMap<>(tied);
    tied.keySet().retainAll(chapUsers.keySet());
    if (tied.values().stream().anyMatch(patterns -> patterns.size() > MOST_PATTERNS)) {
      throw new IllegalArgumentException(
          "a CHAP user is tied to "
              + MOST_PATTERNS
              + " initiators at most; one with * at its end stands for many");
    }
    if (rules.size() > MOST_RULES || chapUsers.size() > MOST_USERS) {
      throw new IllegalArgumentException(
          "a volume has at most "
              + MOST_RULES
              + " rules and "
              + MOST_USERS
              + " CHAP users; one rule can be for a whole network");
    }
  }

  @Override
  public SortedMap<String, String> chapUsers() {
    return new TreeMap<>(chapUsers);
  }

  @Override
  public SortedMap<String, List<InitiatorPattern>> tied() {
    return new TreeMap<>(tied);
  }

  /**
   * Whether this initiator may log in from this address, subject to any required authentication.
   */
  boolean admits(String initiator, InetAddress from) {
    String name = IscsiName.normalised(initiator);
    boolean admitted = isOpen;
    for (AccessRule rule : rules) {
      if (rule.matches(name, from)) {
        if (!rule.isAllowed()) {
          return false;
        }
        admitted = true;
      }
    }
    return admitted;
  }

  public AccessList opened(boolean open) {
    return new AccessList(open, rules, chapUsers, mutual, tied);
  }

  /** With this rule, which takes the place of one about the same. */
  public AccessList with(AccessRule rule) {
    List<AccessRule> changed = new ArrayList<>(without(rule).rules);
    changed.add(rule);
    return new AccessList(isOpen, changed, chapUsers, mutual, tied);
  }

  /** Without the rule about the same, if there is one. */
  public AccessList without(AccessRule rule) {
    return new AccessList(
        isOpen,
        rules.stream().filter(known -> !known.isAboutTheSame(rule)).toList(),
        chapUsers,
        mutual,
        tied);
  }

  /** With this user, or without it when there is no secret. */
  AccessList withUser(String name, @Nullable String sealed) {
    SortedMap<String, String> changed = chapUsers();
    if (sealed == null) {
      changed.remove(name);
    } else {
      changed.put(name, sealed);
    }
    return new AccessList(isOpen, rules, changed, mutual, tied);
  }

  /**
   * With this user for these initiators alone, or for all when there is none.
   *
   * @throws IllegalArgumentException if there is no such user
   */
  AccessList withTie(String name, List<InitiatorPattern> initiators) {
    if (!chapUsers.containsKey(name)) {
      throw new IllegalArgumentException(
          "the volume has no CHAP user '" + name + "' to tie to initiators; give it a secret");
    }
    SortedMap<String, List<InitiatorPattern>> changed = tied();
    if (initiators.isEmpty()) {
      changed.remove(name);
    } else {
      changed.put(name, List.copyOf(initiators));
    }
    return new AccessList(isOpen, rules, chapUsers, mutual, changed);
  }

  AccessList withMutual(@Nullable Mutual changed) {
    return new AccessList(isOpen, rules, chapUsers, changed, tied);
  }
}
