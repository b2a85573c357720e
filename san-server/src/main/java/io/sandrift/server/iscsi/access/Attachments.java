package io.sandrift.server.iscsi.access;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The list of one volume's attachments (grants that each let one host use the volume). It enforces
 * the rules for changing the list, for example that an exclusive attachment excludes all other
 * hosts. Immutable.
 *
 * @param all oldest first; one for each host
 */
public record Attachments(List<Attachment> all) {

  /** More would make the access list's znode heavy. */
  public static final int MAX_ATTACHMENTS = 256;

  static final Attachments NONE = new Attachments(List.of());

  public Attachments {
    all = List.copyOf(all);
    if (all.size() > MAX_ATTACHMENTS) {
      throw new IllegalArgumentException(
          "a volume has at most " + MAX_ATTACHMENTS + " attachments; detach a host first");
    }
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** The attachment beside which nobody else may write. */
  public Optional<Attachment> exclusive() {
    return all.stream().filter(Attachment::exclusive).findAny();
  }

  public Optional<Attachment> ofHost(String host) {
    return all.stream().filter(each -> each.host().equals(host)).findAny();
  }

  /** Returns the attachment under whose name an initiator may log in. */
  public Optional<Attachment> admitting(String initiator) {
    return all.stream()
        .filter(each -> !each.detaching() && each.initiator().equals(initiator))
        .findAny();
  }

  /**
   * Adds an attachment. If its host has an equal one, that keeps its name and takes the new secret.
   *
   * @throws AttachmentConflict if an existing attachment is in the way
   */
  Attachments with(Attachment wanted) {
    Attachment own = ofHost(wanted.host()).orElse(null);
    if (own == null) {
      for (Attachment other : all) {
        if (wanted.exclusive() || other.exclusive()) {
          throw new AttachmentConflict(AttachmentConflict.Reason.OTHER_HOST, other.host());
        }
      }
      return new Attachments(Stream.concat(all.stream(), Stream.of(wanted)).toList());
    }
    if (own.detaching()) {
      throw new AttachmentConflict(AttachmentConflict.Reason.DETACHING, own.host());
    }
    if (own.exclusive() != wanted.exclusive() || own.readOnly() != wanted.readOnly()) {
      throw new AttachmentConflict(AttachmentConflict.Reason.DIFFERS, own.host());
    }
    return wanted.sealedSecret() == null
        ? this
        : changed(own, same -> same.withSecret(wanted.sealedSecret()));
  }

  /** Refuses this very attachment's logins. It stays in the way of others until it is removed. */
  public Attachments detaching(Attachment ending) {
    return changed(ending, Attachment::beingDetached);
  }

  /** Removes this very attachment, and not a later one of the same host. */
  public Attachments without(Attachment fenced) {
    return new Attachments(
        all.stream().filter(each -> !each.initiator().equals(fenced.initiator())).toList());
  }

  private Attachments changed(Attachment one, UnaryOperator<Attachment> change) {
    return new Attachments(
        all.stream()
            .map(each -> each.initiator().equals(one.initiator()) ? change.apply(each) : each)
            .toList());
  }
}
