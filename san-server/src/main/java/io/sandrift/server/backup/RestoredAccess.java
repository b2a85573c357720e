package io.sandrift.server.backup;

import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.AccessRule;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.VolumeName;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Decides which access list a restored volume or a standby volume gets from the lists in its
 * source's backups. Does no I/O.
 */
final class RestoredAccess {

  private RestoredAccess() {}

  /**
   * The list of a new volume. A host that has lost its access since the backup doesn't get it back.
   * A copy under another name starts closed, as a clone does. So does a volume that needed CHAP.
   *
   * @param newest the source's newest backup
   */
  static AccessList of(
      BackupRoot restored, BackupRoot newest, VolumeName name, List<String> warnings) {
    BackupRoot.Access then = restored.access();
    BackupRoot.Access now = newest.access();
    if (!grantsAccess(restored, name) || now.chap()) {
      warnings.add(
          (then.chap() || now.chap()
                  ? "backups have no CHAP secrets"
                  : "the volume has another name than the original")
              + ", so its access list starts empty; see 'sandrift access --help'");
      return AccessList.CLOSED;
    }
    AccessList list = AccessList.CLOSED.opened(then.open() && now.open());
    list = merged(list, List.of(), now.rules().stream().filter(rule -> !rule.allow()).toList());
    list =
        merged(
            list,
            List.of(),
            then.rules().stream()
                .filter(rule -> !rule.allow() || now.open() || now.rules().contains(rule))
                .toList());
    if (list.isOpen() != then.open()
        || !Set.copyOf(rulesOf(list)).equals(Set.copyOf(then.rules()))) {
      warnings.add(
          "hosts that have lost their access since this backup stay out; see 'sandrift access list %s'"
              .formatted(name));
    }
    return list;
  }

  /** Whether a backup's list may let hosts into the volume of this name. */
  static boolean grantsAccess(BackupRoot backup, VolumeName name) {
    return backup.volumeName().equals(name.value()) && !backup.access().chap();
  }

  /** The rules that a standby takes from a backup. Deny rules hold whatever its name is. */
  static List<BackupRoot.Rule> inherited(BackupRoot backup, VolumeName name) {
    return backup.access().rules().stream()
        .filter(rule -> !rule.allow() || grantsAccess(backup, name))
        .toList();
  }

  /**
   * Applies the changes of the source's rules to a list. Rules that were added to the list itself
   * stay, and take precedence over the source's rules with the same criteria.
   */
  static AccessList merged(
      AccessList list, List<BackupRoot.Rule> before, List<BackupRoot.Rule> now) {
    AccessList result = list;
    for (BackupRoot.Rule rule : before) {
      if (!now.contains(rule) && result.rules().contains(parsed(rule))) {
        result = result.without(parsed(rule));
      }
    }
    for (BackupRoot.Rule rule :
        now.stream().sorted(Comparator.comparing(BackupRoot.Rule::allow)).toList()) {
      if (!before.contains(rule) && result.without(parsed(rule)).equals(result)) {
        result = withinLimit(result, parsed(rule));
      }
    }
    return result;
  }

  /** A full list that can't take a deny rule is closed instead. */
  private static AccessList withinLimit(AccessList list, AccessRule rule) {
    if (list.rules().size() < AccessList.MAX_RULES) {
      return list.with(rule);
    }
    if (rule.isAllowed()) {
      return list;
    }
    AccessList closed = list.opened(false);
    for (AccessRule allow : list.rules().stream().filter(AccessRule::isAllowed).toList()) {
      closed = closed.without(allow);
    }
    return closed.rules().size() < AccessList.MAX_RULES ? closed.with(rule) : closed;
  }

  static List<BackupRoot.Rule> rulesOf(AccessList list) {
    return list.rules().stream()
        .map(rule -> new BackupRoot.Rule(rule.isAllowed(), rule.initiator(), rule.network()))
        .toList();
  }

  private static AccessRule parsed(BackupRoot.Rule rule) {
    return new AccessRule(rule.allow(), rule.initiator(), rule.network());
  }
}
