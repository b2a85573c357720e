package io.sandrift.server.hosting.fencing;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A namespace that keeps the logins to one iSCSI target apart from those to related targets.
 * Nexuses (iSCSI session identities) are recorded together for a whole lineage, which is a volume
 * with its snapshots and clones. An initiator port may be logged in to a volume, its clone and its
 * snapshot at once, and none of these logins may fence another.
 *
 * @param suffix is appended to the names of the nexuses and of their znodes
 */
public record NexusScope(String suffix) {

  /**
   * The scope of a lineage's first volume, whose nexuses earlier versions know by their bare names.
   */
  static final NexusScope FIRST = new NexusScope("");

  /**
   * Matches a scope's suffix. No bare name ends like this: an initiator port's ends with its ISID,
   * or with a portal group.
   */
  private static final Pattern SUFFIX = Pattern.compile("@[0-9a-f-]{36}$");

  /**
   * @param disk the id of a volume, or of a snapshot's disk
   */
  public static NexusScope of(VolumeId lineage, VolumeId disk) {
    return disk.equals(lineage) ? FIRST : new NexusScope("@" + disk);
  }

  /** The scope of a nexus, or of its znode. */
  static NexusScope ofName(String name) {
    if (name.indexOf('@') < 0) {
      return FIRST;
    }
    Matcher found = SUFFIX.matcher(name);
    return found.find() ? new NexusScope(found.group()) : FIRST;
  }

  /** The name, within the lineage, of a nexus of this target. */
  public String name(String nexus) {
    return nexus + suffix;
  }

  /** The name of a server's own nexus to this target. */
  public String ownNexus(ServerId server) {
    return name("server/" + server);
  }

  /** Whether a nexus, or its znode, is of this target. */
  boolean contains(String name) {
    return equals(ofName(name));
  }
}
