package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiMethods;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.IdentityService;

/** Registers the handlers of the CSI controller's gRPC methods, and declares its capabilities. */
public final class ControllerService {

  private static final int CREATE_VOLUME = 1;
  private static final int PUBLISH = 2;
  private static final int LIST_VOLUMES = 3;
  private static final int CAPACITY = 4;
  private static final int CREATE_SNAPSHOT = 5;
  private static final int LIST_SNAPSHOTS = 6;
  private static final int CLONE = 7;
  private static final int PUBLISH_READ_ONLY = 8;
  private static final int EXPAND = 9;
  private static final int LIST_PUBLISHED_NODES = 10;
  private static final int GET_VOLUME = 12;
  private static final int SINGLE_NODE_MULTI_WRITER = 13;
  private static final int MODIFY = 14;
  private static final int GET_SNAPSHOT = 15;
  private static final int GROUP_SNAPSHOTS = 1;

  private ControllerService() {}

  /**
   * @param prefix begins the names of new volumes
   */
  public static void serve(
      GrpcEndpoint endpoint, ClusterApiClient cluster, AttachmentCalls attachments, String prefix) {
    SnapshotCalls snapshots = new SnapshotCalls(cluster);
    VolumeCalls volumes = new VolumeCalls(cluster, snapshots, attachments, prefix);
    BlockCalls blocks = new BlockCalls(cluster, snapshots);
    endpoint
        .read(
            CsiMethods.CONTROLLER_CAPABILITIES,
            none ->
                IdentityService.capabilities(
                    CREATE_VOLUME,
                    PUBLISH,
                    LIST_VOLUMES,
                    CAPACITY,
                    CREATE_SNAPSHOT,
                    LIST_SNAPSHOTS,
                    CLONE,
                    PUBLISH_READ_ONLY,
                    EXPAND,
                    LIST_PUBLISHED_NODES,
                    GET_VOLUME,
                    SINGLE_NODE_MULTI_WRITER,
                    MODIFY,
                    GET_SNAPSHOT))
        .change(CsiMethods.CREATE_VOLUME, volumes::idOf, volumes::create)
        .change(CsiMethods.DELETE_VOLUME, Csi.VolumeRequest::getVolumeId, volumes::delete)
        .change(CsiMethods.EXPAND_VOLUME, Csi.ExpandVolumeRequest::getVolumeId, volumes::expand)
        .change(CsiMethods.MODIFY_VOLUME, Csi.ModifyVolumeRequest::getVolumeId, volumes::modify)
        .read(CsiMethods.VALIDATE, volumes::validate)
        .read(CsiMethods.GET_VOLUME, volumes::get)
        .read(CsiMethods.LIST_VOLUMES, volumes::list)
        .read(CsiMethods.CAPACITY, volumes::capacity)
        .change(CsiMethods.ATTACH, Csi.PublishVolumeRequest::getVolumeId, attachments::attach)
        .change(CsiMethods.DETACH, Csi.UnpublishVolumeRequest::getVolumeId, attachments::detach)
        .change(
            CsiMethods.CREATE_SNAPSHOT,
            request -> "snapshot " + request.getName(),
            snapshots::create)
        .change(CsiMethods.DELETE_SNAPSHOT, Csi.SnapshotRequest::getSnapshotId, snapshots::delete)
        .read(CsiMethods.GET_SNAPSHOT, snapshots::get)
        .read(CsiMethods.LIST_SNAPSHOTS, snapshots::list)
        .read(CsiMethods.GROUP_CAPABILITIES, none -> IdentityService.capabilities(GROUP_SNAPSHOTS))
        .change(
            CsiMethods.CREATE_GROUP,
            request -> "group " + request.getName(),
            snapshots::createGroup)
        .change(
            CsiMethods.DELETE_GROUP,
            request -> "group " + request.getGroupSnapshotId(),
            snapshots::deleteGroup)
        .read(CsiMethods.GET_GROUP, snapshots::getGroup)
        .stream(CsiMethods.ALLOCATED_BLOCKS, blocks::allocated)
        .stream(CsiMethods.CHANGED_BLOCKS, blocks::changed);
  }
}
