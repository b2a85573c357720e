package io.sandrift.server.iscsi.access;

import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.iscsi.text.IscsiName;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The initiators that may use one volume. Immutable.
 *
 * @param isOpen whether initiators are allowed unless a rule denies them; if false, a rule must
 *     allow them
 * @param rules at most {@link #MAX_RULES}
 * @param chapUsers the encrypted secrets by user name; if there is any, every initiator must
 *     authenticate
 * @param mutual the target's credentials for mutual CHAP, or null
 * @param tied the initiator patterns that each CHAP user is restricted to; a user without an entry
 *     is unrestricted
 * @param attachments while there is any, only they may log in, unless a rule denies them
 * @param isInherited whether {@code isOpen} comes from the cluster's default or from a mirror's
 *     source, and no administrator has chosen it for this volume
 */
public record AccessList(
    boolean isOpen,
    List<AccessRule> rules,
    SortedMap<String, String> chapUsers,
    @Nullable Mutual mutual,
    SortedMap<String, List<InitiatorPattern>> tied,
    Attachments attachments,
    boolean isInherited) {

  /** More would make the list's znode, and each login, heavy. */
  public static final int MAX_RULES = 256;

  /** The limit on CHAP users, for the same reason. */
  public static final int MAX_USERS = 64;

  /** The limit on initiator patterns for one CHAP user. */
  public static final int MAX_PATTERNS = 64;

  /** Lets nobody in. */
  public static final AccessList CLOSED = new AccessList(false);

  /** Lets everybody in. */
  public static final AccessList OPEN = new AccessList(true);

  /** The target's own CHAP name, and its sealed secret. */
  public record Mutual(String name, String sealed) {}

  private AccessList(boolean isOpen) {
    this(isOpen, List.of(), new TreeMap<>(), null, new TreeMap<>(), Attachments.NONE, false);
  }

  public AccessList {
    rules = List.copyOf(rules);
    chapUsers = new TreeMap<>(chapUsers);
    tied = new TreeMap<>(tied);
    tied.keySet().retainAll(chapUsers.keySet());
    if (tied.values().stream().anyMatch(patterns -> patterns.size() > MAX_PATTERNS)) {
      throw new IllegalArgumentException(
          "a CHAP user is tied to "
              + MAX_PATTERNS
              + " initiators at most; one with * at its end stands for many");
    }
    if (rules.size() > MAX_RULES || chapUsers.size() > MAX_USERS) {
      throw new IllegalArgumentException(
          "a volume has at most "
              + MAX_RULES
              + " rules and "
              + MAX_USERS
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
    List<AccessRule> matching = rules.stream().filter(rule -> rule.matches(name, from)).toList();
    if (!matching.stream().allMatch(AccessRule::isAllowed)) {
      return false;
    }
    if (!attachments.isEmpty() || AttachmentName.idOf(name).isPresent()) {
      return attachments.admitting(name).isPresent();
    }
    return isOpen || !matching.isEmpty();
  }

  /** The sealed secrets, by user, of which this initiator must prove one; empty if none applies. */
  Map<String, String> usersFor(String initiator) {
    Attachment attachment = attachments.admitting(IscsiName.normalised(initiator)).orElse(null);
    return attachment != null && attachment.sealedSecret() != null
        ? Map.of(attachment.chapUser(), attachment.sealedSecret())
        : chapUsers;
  }

  /** Whether it keeps anybody out, or asks for a secret. */
  public boolean isGuarded() {
    return !isOpen
        || !chapUsers.isEmpty()
        || !attachments.isEmpty()
        || !rules.stream().allMatch(AccessRule::isAllowed);
  }

  public AccessList attached(UnaryOperator<Attachments> change) {
    return new AccessList(
        isOpen, rules, chapUsers, mutual, tied, change.apply(attachments), isInherited);
  }

  public AccessList opened(boolean open) {
    return new AccessList(open, rules, chapUsers, mutual, tied, attachments, false);
  }

  AccessList inheriting(boolean open) {
    return new AccessList(open, rules, chapUsers, mutual, tied, attachments, true);
  }

  /** Whether it has no rule, no user and no attachment. */
  boolean isBare() {
    return rules.isEmpty() && chapUsers.isEmpty() && attachments.isEmpty();
  }

  /** Whether some host may log in without being attached first. */
  public boolean admitsUnattached() {
    return isOpen || rules.stream().anyMatch(AccessRule::isAllowed);
  }

  /** Whether it has one attachment, or else is closed and allows one initiator by its full name. */
  public boolean admitsOneHost() {
    if (!attachments.isEmpty()) {
      return attachments.all().stream().filter(each -> !each.detaching()).count() == 1;
    }
    List<String> allowed =
        rules.stream().filter(AccessRule::isAllowed).map(AccessRule::initiator).distinct().toList();
    return !isOpen
        && allowed.size() == 1
        && !allowed.get(0).isEmpty()
        && !new InitiatorPattern(allowed.get(0)).isPrefix();
  }

  /** Adds a rule, replacing any rule with the same initiator and network. */
  public AccessList with(AccessRule rule) {
    List<AccessRule> changed = new ArrayList<>(without(rule).rules);
    changed.add(rule);
    return new AccessList(isOpen, changed, chapUsers, mutual, tied, attachments, isInherited);
  }

  /** Removes the rule with the same initiator and network, if there is one. */
  public AccessList without(AccessRule rule) {
    return new AccessList(
        isOpen,
        rules.stream().filter(known -> !known.isAboutTheSame(rule)).toList(),
        chapUsers,
        mutual,
        tied,
        attachments,
        isInherited);
  }

  /** Sets this user's secret, or removes the user if no secret is given. */
  AccessList withUser(String name, @Nullable String sealed) {
    SortedMap<String, String> changed = chapUsers();
    if (sealed == null) {
      changed.remove(name);
    } else {
      changed.put(name, sealed);
    }
    return new AccessList(isOpen, rules, changed, mutual, tied, attachments, isInherited);
  }

  /**
   * Restricts this user to these initiators. An empty list lifts the restriction.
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
    return new AccessList(isOpen, rules, chapUsers, mutual, changed, attachments, isInherited);
  }

  AccessList withMutual(@Nullable Mutual changed) {
    return new AccessList(isOpen, rules, chapUsers, changed, tied, attachments, isInherited);
  }
}
