package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.Calls;
import io.sandrift.deploy.csi.wire.Endpoint;
import io.sandrift.deploy.csi.wire.Identity;

/**
 * Registers the handlers of the CSI controller's gRPC methods, and declares its capabilities.
 */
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
      Endpoint endpoint, Cluster cluster, AttachmentCalls attachments, String prefix) {
    SnapshotCalls snapshots = new SnapshotCalls(cluster);
    VolumeCalls volumes = new VolumeCalls(cluster, snapshots, attachments, prefix);
    BlockCalls blocks = new BlockCalls(cluster, snapshots);
    endpoint
        .read(
            Calls.CONTROLLER_CAPABILITIES,
            none ->
                Identity.capabilities(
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
        .change(Calls.CREATE_VOLUME, volumes::idOf, volumes::create)
        .change(Calls.DELETE_VOLUME, Csi.VolumeRequest::getVolumeId, volumes::delete)
        .change(Calls.EXPAND_VOLUME, Csi.ExpandVolumeRequest::getVolumeId, volumes::expand)
        .change(Calls.MODIFY_VOLUME, Csi.ModifyVolumeRequest::getVolumeId, volumes::modify)
        .read(Calls.VALIDATE, volumes::validate)
        .read(Calls.GET_VOLUME, volumes::get)
        .read(Calls.LIST_VOLUMES, volumes::list)
        .read(Calls.CAPACITY, volumes::capacity)
        .change(Calls.ATTACH, Csi.PublishVolumeRequest::getVolumeId, attachments::attach)
        .change(Calls.DETACH, Csi.UnpublishVolumeRequest::getVolumeId, attachments::detach)
        .change(
            Calls.CREATE_SNAPSHOT, request -> "snapshot " + request.getName(), snapshots::create)
        .change(Calls.DELETE_SNAPSHOT, Csi.SnapshotRequest::getSnapshotId, snapshots::delete)
        .read(Calls.GET_SNAPSHOT, snapshots::get)
        .read(Calls.LIST_SNAPSHOTS, snapshots::list)
        .read(Calls.GROUP_CAPABILITIES, none -> Identity.capabilities(GROUP_SNAPSHOTS))
        .change(Calls.CREATE_GROUP, request -> "group " + request.getName(), snapshots::createGroup)
        .change(
            Calls.DELETE_GROUP,
            request -> "group " + request.getGroupSnapshotId(),
            snapshots::deleteGroup)
        .read(Calls.GET_GROUP, snapshots::getGroup)
        .stream(Calls.ALLOCATED_BLOCKS, blocks::allocated)
        .stream(Calls.CHANGED_BLOCKS, blocks::changed);
  }
}
