package io.sandrift.deploy.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.deploy.linux.Login;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.server.node.member.Secrets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A host's locally stored record of an attached volume: its name in the cluster, its CHAP secret,
 * its login details and its mount point.
 *
 * @param host the name that the cluster knows this host by
 * @param machine identifies the machine that was attached, to distinguish it from clones of that
 *     machine
 * @param secret the CHAP secret
 * @param login null until the cluster has answered
 * @param mountPoint empty for a raw disk
 * @param cluster the cluster whose admin API accepts the secret as this host's credential; null if
 *     an admin's token has attached it
 * @param hasPublished whether this is a snapshot that was published (made available as an iSCSI
 *     target) in order to attach it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Attachment(
    String host,
    String machine,
    String secret,
    @Nullable Login login,
    String mountPoint,
    HostToken.@Nullable Cluster cluster,
    boolean hasPublished) {

  /**
   * Creates an attachment. The host name gets a random suffix, because two machines with the same
   * name would otherwise share an exclusive volume.
   */
  static Attachment create(String hostName, String machine, boolean hasToken) {
    String name = hostName.toLowerCase(Locale.ROOT).replaceAll("\\..*|[^a-z0-9-]", "");
    return new Attachment(
        (name + "-" + Secrets.random(3)).replaceFirst("^-+", ""),
        machine,
        (hasToken ? Tokens.HOST_PREFIX : "") + Secrets.random(16),
        null,
        "",
        null,
        false);
  }

  Attachment with(Login granted) {
    return new Attachment(host, machine, secret, granted, mountPoint, cluster, hasPublished);
  }

  Attachment in(HostToken.Cluster named) {
    return new Attachment(host, machine, secret, login, mountPoint, named, hasPublished);
  }

  /** Follows the cluster's servers as they are replaced. A server of release 0.7 names none. */
  Attachment withAdminUrls(List<String> urls) {
    return cluster == null || urls.isEmpty()
        ? this
        : in(new HostToken.Cluster(urls, cluster.authority()));
  }

  Attachment mountedAt(String point) {
    return new Attachment(host, machine, secret, login, point, cluster, hasPublished);
  }

  /** Returns an attachment for one of the volume's snapshots, with the same credentials. */
  Attachment ofSnapshot(Login snapshot, boolean publishes) {
    return new Attachment(host, machine, secret, snapshot, "", cluster, publishes);
  }

  Login granted() {
    return Objects.requireNonNull(login, "the cluster hasn't granted the attachment");
  }

  /** The disk's lasting name. A file system's UUID won't do, since clones have it too. */
  String device() {
    return "/dev/disk/by-id/"
        + granted().wwid().replace("naa.", granted().multipath() ? "dm-uuid-mpath-3" : "wwn-0x");
  }

  @Override
  public String toString() {
    return "the attachment of " + host;
  }
}
