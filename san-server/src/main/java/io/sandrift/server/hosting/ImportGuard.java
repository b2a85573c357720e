package io.sandrift.server.hosting;

import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.TargetGuard;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.Credentials;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the logins that a volume's {@link ImportMark} keeps out. The volume's published snapshots
 * stay accessible. It wraps another guard, and never admits an initiator that the other refuses.
 *
 * <p>It reads a copy in memory, to give hosts a clear refusal. The fence is {@link
 * AccessLists#confirmAgainstMark}.
 */
public final class ImportGuard implements TargetGuard {

  private final TargetGuard other;
  private final ImportMarks marks;
  private final AccessLists lists;
  private final Function<String, Optional<VolumeId>> volumes;

  /**
   * @param volumes maps a presented target's name to its volume
   */
  public ImportGuard(
      TargetGuard other,
      ImportMarks marks,
      AccessLists lists,
      Function<String, Optional<VolumeId>> volumes) {
    this.other = other;
    this.marks = marks;
    this.lists = lists;
    this.volumes = volumes;
  }

  @Override
  public boolean admits(Target target, String initiator, InetAddress from) {
    return other.admits(target, initiator, from)
        && volumes.apply(target.name()).filter(id -> keepsOut(id, target, initiator)).isEmpty();
  }

  @Override
  public boolean isAttached(Target target, String initiator) {
    return other.isAttached(target, initiator);
  }

  private boolean keepsOut(VolumeId volume, Target target, String initiator) {
    ImportMark mark = marks.cached(volume).orElse(null);
    return mark != null
        // A snapshot has a colon in the last part of its name, and so is no volume's target.
        && VolumeName.ofTarget(target.name()).isPresent()
        && MarkRules.access(mark, initiator, lists.isPass(volume, initiator))
            == MarkRules.Access.NONE;
  }

  @Override
  public @Nullable Authentication authentication(Target target, String initiator) {
    return other.authentication(target, initiator);
  }

  @Override
  public boolean accepts(Target target, Credentials earlier) {
    return other.accepts(target, earlier);
  }

  @Override
  public Authentication discovery() {
    return other.discovery();
  }
}
