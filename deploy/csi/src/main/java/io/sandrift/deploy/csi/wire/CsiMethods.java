package io.sandrift.deploy.csi.wire;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.sandrift.deploy.csi.proto.Csi;

/** The gRPC method descriptors of all calls that the CSI driver implements. */
public final class CsiMethods {

  public static final MethodDescriptor<Csi.Empty, Csi.GetPluginInfoResponse> PLUGIN_INFO =
      unary(
          "csi.v1.Identity/GetPluginInfo",
          Csi.Empty.getDefaultInstance(),
          Csi.GetPluginInfoResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.Empty, Csi.GetPluginCapabilitiesResponse>
      PLUGIN_CAPABILITIES =
          unary(
              "csi.v1.Identity/GetPluginCapabilities",
              Csi.Empty.getDefaultInstance(),
              Csi.GetPluginCapabilitiesResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.Empty, Csi.Empty> PROBE =
      unary(
          "csi.v1.Identity/Probe", Csi.Empty.getDefaultInstance(), Csi.Empty.getDefaultInstance());

  public static final MethodDescriptor<Csi.Empty, Csi.Capabilities> CONTROLLER_CAPABILITIES =
      unary(
          "csi.v1.Controller/ControllerGetCapabilities",
          Csi.Empty.getDefaultInstance(),
          Csi.Capabilities.getDefaultInstance());
  public static final MethodDescriptor<Csi.CreateVolumeRequest, Csi.CreateVolumeResponse>
      CREATE_VOLUME =
          unary(
              "csi.v1.Controller/CreateVolume",
              Csi.CreateVolumeRequest.getDefaultInstance(),
              Csi.CreateVolumeResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.VolumeRequest, Csi.Empty> DELETE_VOLUME =
      unary(
          "csi.v1.Controller/DeleteVolume",
          Csi.VolumeRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.ValidateRequest, Csi.ValidateResponse> VALIDATE =
      unary(
          "csi.v1.Controller/ValidateVolumeCapabilities",
          Csi.ValidateRequest.getDefaultInstance(),
          Csi.ValidateResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.ListVolumesRequest, Csi.ListVolumesResponse>
      LIST_VOLUMES =
          unary(
              "csi.v1.Controller/ListVolumes",
              Csi.ListVolumesRequest.getDefaultInstance(),
              Csi.ListVolumesResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.VolumeRequest, Csi.VolumeEntry> GET_VOLUME =
      unary(
          "csi.v1.Controller/ControllerGetVolume",
          Csi.VolumeRequest.getDefaultInstance(),
          Csi.VolumeEntry.getDefaultInstance());
  public static final MethodDescriptor<Csi.GetCapacityRequest, Csi.GetCapacityResponse> CAPACITY =
      unary(
          "csi.v1.Controller/GetCapacity",
          Csi.GetCapacityRequest.getDefaultInstance(),
          Csi.GetCapacityResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.ExpandVolumeRequest, Csi.ExpandVolumeResponse>
      EXPAND_VOLUME =
          unary(
              "csi.v1.Controller/ControllerExpandVolume",
              Csi.ExpandVolumeRequest.getDefaultInstance(),
              Csi.ExpandVolumeResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.ModifyVolumeRequest, Csi.Empty> MODIFY_VOLUME =
      unary(
          "csi.v1.Controller/ControllerModifyVolume",
          Csi.ModifyVolumeRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.PublishVolumeRequest, Csi.PublishVolumeResponse> ATTACH =
      unary(
          "csi.v1.Controller/ControllerPublishVolume",
          Csi.PublishVolumeRequest.getDefaultInstance(),
          Csi.PublishVolumeResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.UnpublishVolumeRequest, Csi.Empty> DETACH =
      unary(
          "csi.v1.Controller/ControllerUnpublishVolume",
          Csi.UnpublishVolumeRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.CreateSnapshotRequest, Csi.SnapshotEntry>
      CREATE_SNAPSHOT =
          unary(
              "csi.v1.Controller/CreateSnapshot",
              Csi.CreateSnapshotRequest.getDefaultInstance(),
              Csi.SnapshotEntry.getDefaultInstance());
  public static final MethodDescriptor<Csi.SnapshotRequest, Csi.Empty> DELETE_SNAPSHOT =
      unary(
          "csi.v1.Controller/DeleteSnapshot",
          Csi.SnapshotRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.SnapshotRequest, Csi.SnapshotEntry> GET_SNAPSHOT =
      unary(
          "csi.v1.Controller/GetSnapshot",
          Csi.SnapshotRequest.getDefaultInstance(),
          Csi.SnapshotEntry.getDefaultInstance());
  public static final MethodDescriptor<Csi.ListSnapshotsRequest, Csi.ListSnapshotsResponse>
      LIST_SNAPSHOTS =
          unary(
              "csi.v1.Controller/ListSnapshots",
              Csi.ListSnapshotsRequest.getDefaultInstance(),
              Csi.ListSnapshotsResponse.getDefaultInstance());

  public static final MethodDescriptor<Csi.Empty, Csi.Capabilities> GROUP_CAPABILITIES =
      unary(
          "csi.v1.GroupController/GroupControllerGetCapabilities",
          Csi.Empty.getDefaultInstance(),
          Csi.Capabilities.getDefaultInstance());
  public static final MethodDescriptor<Csi.CreateGroupRequest, Csi.GroupResponse> CREATE_GROUP =
      unary(
          "csi.v1.GroupController/CreateVolumeGroupSnapshot",
          Csi.CreateGroupRequest.getDefaultInstance(),
          Csi.GroupResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.GroupRequest, Csi.GroupResponse> GET_GROUP =
      unary(
          "csi.v1.GroupController/GetVolumeGroupSnapshot",
          Csi.GroupRequest.getDefaultInstance(),
          Csi.GroupResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.GroupRequest, Csi.Empty> DELETE_GROUP =
      unary(
          "csi.v1.GroupController/DeleteVolumeGroupSnapshot",
          Csi.GroupRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());

  public static final MethodDescriptor<Csi.AllocatedRequest, Csi.BlocksResponse> ALLOCATED_BLOCKS =
      streaming(
          "csi.v1.SnapshotMetadata/GetMetadataAllocated",
          Csi.AllocatedRequest.getDefaultInstance(),
          Csi.BlocksResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.DeltaRequest, Csi.BlocksResponse> CHANGED_BLOCKS =
      streaming(
          "csi.v1.SnapshotMetadata/GetMetadataDelta",
          Csi.DeltaRequest.getDefaultInstance(),
          Csi.BlocksResponse.getDefaultInstance());

  public static final MethodDescriptor<Csi.Empty, Csi.Capabilities> NODE_CAPABILITIES =
      unary(
          "csi.v1.Node/NodeGetCapabilities",
          Csi.Empty.getDefaultInstance(),
          Csi.Capabilities.getDefaultInstance());
  public static final MethodDescriptor<Csi.Empty, Csi.NodeInfo> NODE_INFO =
      unary(
          "csi.v1.Node/NodeGetInfo",
          Csi.Empty.getDefaultInstance(),
          Csi.NodeInfo.getDefaultInstance());
  public static final MethodDescriptor<Csi.NodeStageRequest, Csi.Empty> STAGE =
      unary(
          "csi.v1.Node/NodeStageVolume",
          Csi.NodeStageRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.NodePathRequest, Csi.Empty> UNSTAGE =
      unary(
          "csi.v1.Node/NodeUnstageVolume",
          Csi.NodePathRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.NodePublishRequest, Csi.Empty> PUBLISH =
      unary(
          "csi.v1.Node/NodePublishVolume",
          Csi.NodePublishRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.NodePathRequest, Csi.Empty> UNPUBLISH =
      unary(
          "csi.v1.Node/NodeUnpublishVolume",
          Csi.NodePathRequest.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());
  public static final MethodDescriptor<Csi.NodeExpandRequest, Csi.NodeExpandResponse> NODE_EXPAND =
      unary(
          "csi.v1.Node/NodeExpandVolume",
          Csi.NodeExpandRequest.getDefaultInstance(),
          Csi.NodeExpandResponse.getDefaultInstance());
  public static final MethodDescriptor<Csi.NodePathRequest, Csi.VolumeStats> STATS =
      unary(
          "csi.v1.Node/NodeGetVolumeStats",
          Csi.NodePathRequest.getDefaultInstance(),
          Csi.VolumeStats.getDefaultInstance());

  public static final MethodDescriptor<Csi.Empty, Csi.PluginInfo> REGISTRATION_INFO =
      unary(
          "pluginregistration.Registration/GetInfo",
          Csi.Empty.getDefaultInstance(),
          Csi.PluginInfo.getDefaultInstance());
  public static final MethodDescriptor<Csi.RegistrationStatus, Csi.Empty> REGISTRATION_STATUS =
      unary(
          "pluginregistration.Registration/NotifyRegistrationStatus",
          Csi.RegistrationStatus.getDefaultInstance(),
          Csi.Empty.getDefaultInstance());

  private CsiMethods() {}

  private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> unary(
      String name, Q request, A response) {
    return MethodDescriptor.newBuilder(
            ProtoLiteUtils.marshaller(request), ProtoLiteUtils.marshaller(response))
        .setFullMethodName(name)
        .setType(MethodDescriptor.MethodType.UNARY)
        .build();
  }

  private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> streaming(
      String name, Q request, A response) {
    return unary(name, request, response).toBuilder()
        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
        .build();
  }
}
