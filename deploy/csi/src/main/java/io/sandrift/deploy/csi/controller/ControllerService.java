package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.ControllerGrpc;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.GroupControllerGrpc;
import io.sandrift.deploy.csi.proto.SnapshotMetadataGrpc;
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
            ControllerGrpc.getControllerGetCapabilitiesMethod(),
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
        .change(ControllerGrpc.getCreateVolumeMethod(), volumes::idOf, volumes::create)
        .change(
            ControllerGrpc.getDeleteVolumeMethod(), Csi.VolumeRequest::getVolumeId, volumes::delete)
        .change(
            ControllerGrpc.getControllerExpandVolumeMethod(),
            Csi.ExpandVolumeRequest::getVolumeId,
            volumes::expand)
        .change(
            ControllerGrpc.getControllerModifyVolumeMethod(),
            Csi.ModifyVolumeRequest::getVolumeId,
            volumes::modify)
        .read(ControllerGrpc.getValidateVolumeCapabilitiesMethod(), volumes::validate)
        .read(ControllerGrpc.getControllerGetVolumeMethod(), volumes::get)
        .read(ControllerGrpc.getListVolumesMethod(), volumes::list)
        .read(ControllerGrpc.getGetCapacityMethod(), volumes::capacity)
        .change(
            ControllerGrpc.getControllerPublishVolumeMethod(),
            Csi.PublishVolumeRequest::getVolumeId,
            attachments::attach)
        .change(
            ControllerGrpc.getControllerUnpublishVolumeMethod(),
            Csi.UnpublishVolumeRequest::getVolumeId,
            attachments::detach)
        .change(
            ControllerGrpc.getCreateSnapshotMethod(),
            request -> "snapshot " + request.getName(),
            snapshots::create)
        .change(
            ControllerGrpc.getDeleteSnapshotMethod(),
            Csi.SnapshotRequest::getSnapshotId,
            snapshots::delete)
        .read(ControllerGrpc.getGetSnapshotMethod(), snapshots::get)
        .read(ControllerGrpc.getListSnapshotsMethod(), snapshots::list)
        .read(
            GroupControllerGrpc.getGroupControllerGetCapabilitiesMethod(),
            none -> IdentityService.capabilities(GROUP_SNAPSHOTS))
        .change(
            GroupControllerGrpc.getCreateVolumeGroupSnapshotMethod(),
            request -> "group " + request.getName(),
            snapshots::createGroup)
        .change(
            GroupControllerGrpc.getDeleteVolumeGroupSnapshotMethod(),
            request -> "group " + request.getGroupSnapshotId(),
            snapshots::deleteGroup)
        .read(GroupControllerGrpc.getGetVolumeGroupSnapshotMethod(), snapshots::getGroup)
        .stream(SnapshotMetadataGrpc.getGetMetadataAllocatedMethod(), blocks::allocated)
        .stream(SnapshotMetadataGrpc.getGetMetadataDeltaMethod(), blocks::changed);
  }
}
