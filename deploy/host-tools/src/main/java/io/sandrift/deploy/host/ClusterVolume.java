package io.sandrift.deploy.host;

import io.sandrift.server.node.member.HostToken;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.access.AttachmentList;
import io.sandrift.volume.api.access.AttachmentRequest;
import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads, creates and deletes one volume's attachments through the admin API. */
final class ClusterVolume {

  private final List<AdminClient> servers;
  private final String path;

  /** Whether it asks as the host, which may only see, repeat and end its own attachment. */
  final boolean isAsHost;

  private boolean hasLostAnswer;

  private ClusterVolume(List<AdminClient> servers, String name, boolean isAsHost) {
    this.servers = servers;
    this.path = ApiPaths.VOLUMES + "/" + name;
    this.isAsHost = isAsHost;
  }

  /** Asks as the host if a token has attached it, unless the user names a server. */
  static ClusterVolume of(String name, Attachment attachment, AdminMixin user) {
    HostToken.Cluster cluster = attachment.cluster();
    return cluster == null || user.namesServer()
        ? new ClusterVolume(List.of(user.connect()), name, false)
        : asHost(name, cluster, attachment.secret());
  }

  static ClusterVolume asHost(String name, HostToken.Cluster cluster, String bearer) {
    return new ClusterVolume(
        cluster.servers().stream()
            .map(url -> AdminClient.trusting(url, bearer, cluster.tls()))
            .toList(),
        name,
        true);
  }

  /**
   * Always false with a host's credentials, because a host learns this only from its attachment.
   */
  boolean isKnownToBeMultipath() {
    return !isAsHost
        && ask(server -> server.get(path, VolumeView.class)).value().properties().multipath();
  }

  /** Also empty if the volume is gone. */
  Optional<AttachmentView> attachmentOf(String host) {
    try {
      return ask(server -> server.get(path + "/attachments", AttachmentList.class))
          .value()
          .attachments()
          .stream()
          .filter(each -> each.host().equals(host))
          .findAny();
    } catch (CommandFailure failure) {
      boolean isAbsent =
          isAsHost
              ? failure.getCause() instanceof AdminClient.Refused refused
                  && refused.type().equals("invalid-host-token")
              : failure.exitCode() == ExitCode.NOT_FOUND;
      if (!isAbsent) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  AttachmentView attach(Attachment attachment, boolean isExclusive, boolean isReadOnly) {
    AttachmentRequest request = new AttachmentRequest(isExclusive, isReadOnly, attachment.secret());
    return ask(server ->
            server.put(path + "/attachments/" + attachment.host(), request, AttachmentView.class))
        .value();
  }

  /**
   * Attaches with a one-time token. The request is not retried automatically, because the retry
   * would be refused.
   */
  AttachmentView redeemToken(Attachment attachment, boolean isExclusive, boolean isReadOnly) {
    AttachmentRequest request = new AttachmentRequest(isExclusive, isReadOnly, attachment.secret());
    try {
      return ask(server ->
              server.putOnce(
                  path + "/attachments/" + attachment.host(), request, AttachmentView.class))
          .value();
    } catch (CommandFailure failure) {
      if (failure.getCause() instanceof AdminClient.Refused refused && refused.status() == 401) {
        throw new CommandFailure(
            ExitCode.DENIED,
            "the token has been used or has expired; 'sandrift attachment token' makes a new one",
            refused);
      }
      throw failure;
    }
  }

  void detach(String host) {
    ask(server -> server.delete(path + "/attachments/" + host));
  }

  void setPublished(String snapshot, boolean isPublished) {
    String target = "/v1/snapshots/" + snapshot + "/target";
    ask(server -> isPublished ? server.put(target, ApiRequest.empty()) : server.delete(target));
  }

  /** A server whose answer was lost may have done what the next one refuses. */
  boolean hasSurelyRefused(CommandFailure failure) {
    return !hasLostAnswer
        && failure.getCause() instanceof AdminClient.Refused refused
        && refused.status() < 500;
  }

  /** Asks the first server that can be reached. */
  private <T> T ask(Function<AdminClient, T> question) {
    for (int index = 0; ; index++) {
      try {
        return question.apply(servers.get(index));
      } catch (CommandFailure failure) {
        if (failure.exitCode() != ExitCode.UNREACHABLE || index == servers.size() - 1) {
          throw failure;
        }
        hasLostAnswer = true;
      }
    }
  }
}
