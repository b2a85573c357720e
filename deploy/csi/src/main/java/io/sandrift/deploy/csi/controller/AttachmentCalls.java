package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.ChapKey;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.deploy.csi.wire.PublishContext;
import io.sandrift.deploy.csi.wire.VolumeUse;
import io.sandrift.deploy.linux.Login;
import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.AttachmentList;
import io.sandrift.volume.api.access.AttachmentRequest;
import io.sandrift.volume.api.access.AttachmentView;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Implements the CSI calls that attach a volume to a node and detach it. Detaching fences the node,
 * so that none of its writes can reach the volume afterwards.
 */
public final class AttachmentCalls {

  private final ClusterApiClient cluster;
  private final Optional<ChapKey> key;

  /**
   * @param key empty to attach without CHAP
   */
  public AttachmentCalls(ClusterApiClient cluster, Optional<ChapKey> key) {
    this.cluster = cluster;
    this.key = key;
  }

  Csi.PublishVolumeResponse attach(Csi.PublishVolumeRequest request) {
    String volume = CsiException.require(request.getVolumeId(), "volume id");
    String node = CsiException.require(request.getNodeId(), "node id");
    VolumeUse use = VolumeUse.of(request.getVolumeCapability());
    String host =
        IdentityService.hostOf(node)
            .orElseThrow(
                () ->
                    CsiException.notFound(
                        "'" + node + "' is not the id of a node that runs this driver"));
    if (hasState(volume, host, AttachmentView.State.DETACHING)) {
      fence(volume, host);
    }
    AttachmentRequest body =
        new AttachmentRequest(
            !use.isShared(),
            use.isReadOnly() || request.getReadonly(),
            key.map(known -> known.secret(volume, host)).orElse(null));
    return Csi.PublishVolumeResponse.newBuilder()
        .putAllPublishContext(
            PublishContext.of(
                Login.of(cluster.put(path(volume, host), body, AttachmentView.class))))
        .build();
  }

  Csi.Empty detach(Csi.UnpublishVolumeRequest request) {
    String volume = CsiException.require(request.getVolumeId(), "volume id");
    if (request.getNodeId().isEmpty()) {
      fence(volume, host -> true);
    } else {
      IdentityService.hostOf(request.getNodeId()).ifPresent(host -> fence(volume, host));
    }
    return IdentityService.EMPTY;
  }

  /**
   * Returns when no write of the host can land any more.
   *
   * @throws CsiException if that isn't certain
   */
  public void fence(String volume, String host) {
    fence(volume, host::equalsIgnoreCase);
  }

  private void fence(String volume, Predicate<String> isChosen) {
    Optional<AttachmentList> all = ClusterApiClient.ifFound(() -> all(volume));
    cluster.requireVisible(volume);
    for (AttachmentView each : all.map(AttachmentList::attachments).orElse(List.of())) {
      String host = each.host();
      if (isChosen.test(host)) {
        // A server that hangs may act on the request much later, when the host is attached anew.
        String path = path(volume, host) + "?initiator=" + each.initiator();
        ClusterApiClient.ifFound(() -> cluster.delete(path));
      }
    }
  }

  /** Whether the host may have sent anything to the volume within that time. */
  public boolean wasActive(String volume, String host, Duration within) {
    AttachmentList all = all(volume);
    return !all.missing().isEmpty()
        || of(host, all)
            .map(AttachmentView::silentMillis)
            .filter(millis -> millis < within.toMillis())
            .isPresent();
  }

  /** Whether the host is attached, and its fence hasn't begun. */
  public boolean isAttached(String volume, String host) {
    return hasState(volume, host, AttachmentView.State.ATTACHED);
  }

  /** The hosts that a volume is attached to, without asking all servers. */
  List<String> hostsOf(String volume) {
    return ClusterApiClient.ifFound(
            () -> cluster.get(ClusterApiClient.volume(volume) + "/access", AccessView.class))
        .map(AccessView::attachedHosts)
        .orElse(List.of());
  }

  private boolean hasState(String volume, String host, AttachmentView.State state) {
    return hostsOf(volume).contains(host)
        && of(host, all(volume)).filter(each -> each.state().is(state)).isPresent();
  }

  private AttachmentList all(String volume) {
    return cluster.get(ClusterApiClient.volume(volume) + "/attachments", AttachmentList.class);
  }

  private static Optional<AttachmentView> of(String host, AttachmentList all) {
    return all.attachments().stream().filter(each -> each.host().equalsIgnoreCase(host)).findAny();
  }

  private static String path(String volume, String host) {
    return ClusterApiClient.volume(volume)
        + "/attachments/"
        + URLEncoder.encode(host, StandardCharsets.UTF_8);
  }
}
