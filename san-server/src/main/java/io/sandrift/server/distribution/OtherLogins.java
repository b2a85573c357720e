package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.text.Words;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The other servers whose settings would refuse the login of a session that this server accepts.
 * Pure.
 *
 * @param closed those that keep the host out. Each of them prevents every move: the host returns to
 *     a portal of its own choice, whose server checks the access before it redirects
 * @param withOtherChap those at which the host may fail to authenticate. Only the destination asks
 *     for that
 */
public record OtherLogins(List<ServerId> closed, List<ServerId> withOtherChap) {

  public static final OtherLogins ACCEPTED = new OtherLogins(List.of(), List.of());

  /** Why the session can move to none of these servers; empty if one would accept it. */
  Optional<String> refusalByAll(Collection<ServerId> destinations) {
    if (!closed.isEmpty()) {
      return Optional.of(
          "the volume has no access list, and access.open is off at " + Words.listed(closed));
    }
    return !destinations.isEmpty() && withOtherChap.containsAll(destinations)
        ? Optional.of("the CHAP settings differ at " + Words.listed(List.copyOf(destinations)))
        : Optional.empty();
  }

  /** Why a login that any server may get could be refused; empty if all would accept it. */
  Optional<String> refusalByAny() {
    return refusalByAll(withOtherChap);
  }
}
