package io.sandrift.server.iscsi.login;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.InitiatorPattern;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The authentication that a target requires of an initiator at login: none, CHAP, or CHAP only if
 * the initiator insists on it.
 */
public sealed interface Authentication {

  /** No authentication is required. */
  record NotRequired() implements Authentication {}

  /**
   * The initiator must authenticate with CHAP.
   *
   * @param initiators the names and secrets, one of which it must prove; at least one. A name may
   *     have several secrets, while a secret is being rotated
   * @param target the target's credentials for mutual CHAP; null if it has none
   * @param tied the initiator patterns that each CHAP name is restricted to; a name without an
   *     entry is unrestricted
   */
  record Chap(
      List<ChapCredentials> initiators,
      @Nullable ChapCredentials target,
      Map<String, List<InitiatorPattern>> tied)
      implements Authentication {

    /** With names that every initiator may use. */
    public Chap(List<ChapCredentials> initiators, @Nullable ChapCredentials target) {
      this(initiators, target, Map.of());
    }

    /** With one name. */
    public Chap(ChapCredentials initiator, @Nullable ChapCredentials target) {
      this(List.of(initiator), target);
    }

    public Chap {
      initiators = List.copyOf(initiators);
      tied = Map.copyOf(tied);
      if (initiators.isEmpty()) {
        throw new IllegalArgumentException("CHAP without a name that an initiator could prove");
      }
      // RFC 7143 clause 9.2.1: with one secret, either side's responses could be had from the
      // other.
      for (ChapCredentials initiator : initiators) {
        if (target != null && target.secret().equals(initiator.secret())) {
          throw new IllegalArgumentException(
              "the CHAP secrets of initiator \"%s\" and target \"%s\" are the same; choose two"
                  .formatted(initiator.name(), target.name()));
        }
      }
    }

    /**
     * The credentials for this name. If there are none, returns another user's, whose name won't
     * match.
     */
    List<ChapCredentials> named(String name) {
      List<ChapCredentials> found =
          initiators.stream().filter(initiator -> initiator.name().equals(name)).toList();
      return found.isEmpty() ? initiators.subList(0, 1) : found;
    }

    /**
     * Whether an initiator that has passed another target's authentication has thereby proven what
     * this one asks. The same user name isn't enough: the secret must be the same, too.
     *
     * @param user the CHAP name that it has proven there; null for none
     */
    public boolean isProvenBy(Authentication passed, @Nullable String user, String initiator) {
      return user != null
          && passed instanceof Chap proven
          && isFor(user, initiator)
          && initiators.containsAll(proven.named(user));
    }

    /** Whether this initiator could prove to be more than one user. */
    public boolean hasSeveralUsersFor(String initiator) {
      return initiators.stream()
              .map(ChapCredentials::name)
              .distinct()
              .filter(name -> isFor(name, initiator))
              .count()
          > 1;
    }

    /** Whether this initiator may use the name. */
    boolean isFor(String name, String initiator) {
      List<InitiatorPattern> patterns = tied.get(name);
      return patterns == null || patterns.stream().anyMatch(each -> each.matches(initiator));
    }
  }

  /**
   * No authentication is required, but an initiator that insists on CHAP must pass it.
   *
   * @param users looks up the credentials for a CHAP name
   */
  record Voluntary(ChapUsers users) implements Authentication {}

  /** Looks up CHAP users. */
  @FunctionalInterface
  interface ChapUsers {
    /** Every CHAP setting in which there is a user of this name. Must not block. */
    List<Chap> named(String name);
  }

  Authentication NOT_REQUIRED = new NotRequired();
}
