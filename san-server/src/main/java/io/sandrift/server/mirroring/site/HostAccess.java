package io.sandrift.server.mirroring.site;

import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.Volume;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Describes who may use a source, and keeps its standby from being more open than that. Rules and
 * secrets don't travel, since each site has hosts of its own.
 *
 * @param needsClusterSecret whether the setting {@code chap.user} guards all volumes here
 * @param platformPrefixes begin the names of the volumes that platforms attach; must not block
 */
public record HostAccess(
    AccessLists lists, boolean needsClusterSecret, Supplier<List<String>> platformPrefixes) {

  /** Doesn't block. */
  public SourceTraits traitsOf(Volume source) {
    return new SourceTraits(
        source.name(), accessTo(source), source.live().multipath(), source.status().isProtected());
  }

  private SourceTraits.Access accessTo(Volume source) {
    AccessList list = lists.of(source.id());
    if (!list.isGuarded() && !needsClusterSecret) {
      return SourceTraits.Access.OPEN;
    }
    boolean isAttached =
        !list.attachments().isEmpty()
            || !list.admitsUnattached()
            || platformPrefixes.get().stream().anyMatch(source.name().value()::startsWith);
    return isAttached ? SourceTraits.Access.ATTACHED : SourceTraits.Access.RULES;
  }

  /**
   * What must be done before a volume can be renamed or adopted, if it is attached. Doesn't block.
   *
   * @param site as the advice calls it
   */
  public Optional<String> detachAdvice(Volume volume, String site) {
    return lists.of(volume.id()).attachments().all().stream()
        .findFirst()
        .map(
            attachment ->
                "it is attached to %1$s, so stop that host's use of it, and then, at %2$s, run 'sandrift attachment delete %3$s %1$s'"
                    .formatted(attachment.host(), site, volume.name()));
  }

  /** Whether the source's hosts need rules, and no rule admits any host here. Doesn't block. */
  boolean lacksRules(MirroredVolume standby) {
    SourceTraits source = standby.source();
    return source != null
        && source.access() != SourceTraits.Access.ATTACHED
        && !lists.of(standby.id()).admitsUnattached();
  }
}
