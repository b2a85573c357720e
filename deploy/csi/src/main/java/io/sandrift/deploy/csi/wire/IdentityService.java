package io.sandrift.deploy.csi.wire;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.IdentityGrpc;
import java.util.List;
import java.util.Optional;

/**
 * Implements the CSI Identity service, which reports the driver's name and capabilities. Also
 * converts between host names and CSI node ids.
 */
public final class IdentityService {

  public static final String DRIVER = "csi.sandrift.io";
  public static final Csi.Empty EMPTY = Csi.Empty.getDefaultInstance();

  private static final int CONTROLLER = 1;
  private static final int GROUP_CONTROLLER = 3;
  private static final int SNAPSHOT_METADATA = 4;
  private static final int ONLINE_EXPANSION = 1;

  /** Marks the node ids that this driver has given out. */
  private static final String NODE_PREFIX = "node/";

  private IdentityService() {}

  /**
   * Registers the handlers. The probe doesn't contact the cluster, since restarting the driver
   * would not bring an unreachable cluster back.
   */
  public static void serve(GrpcEndpoint endpoint, String version) {
    Csi.GetPluginCapabilitiesResponse.Builder all = Csi.GetPluginCapabilitiesResponse.newBuilder();
    for (int service : List.of(CONTROLLER, GROUP_CONTROLLER, SNAPSHOT_METADATA)) {
      all.addCapabilities(Csi.PluginCapability.newBuilder().setService(kind(service)));
    }
    Csi.GetPluginCapabilitiesResponse capabilities =
        all.addCapabilities(
                Csi.PluginCapability.newBuilder().setVolumeExpansion(kind(ONLINE_EXPANSION)))
            .build();
    endpoint
        .read(
            IdentityGrpc.getGetPluginInfoMethod(),
            none ->
                Csi.GetPluginInfoResponse.newBuilder()
                    .setName(DRIVER)
                    .setVendorVersion(version)
                    .build())
        .read(IdentityGrpc.getGetPluginCapabilitiesMethod(), none -> capabilities)
        .read(IdentityGrpc.getProbeMethod(), none -> EMPTY);
  }

  public static Csi.Capabilities capabilities(int... types) {
    Csi.Capabilities.Builder all = Csi.Capabilities.newBuilder();
    for (int type : types) {
      all.addCapabilities(Csi.Capability.newBuilder().setRpc(kind(type)));
    }
    return all.build();
  }

  public static String nodeId(String host) {
    return NODE_PREFIX + host;
  }

  /** Returns the host's name; empty if no node of this driver has that id. */
  public static Optional<String> hostOf(String nodeId) {
    return nodeId.startsWith(NODE_PREFIX)
        ? Optional.of(nodeId.substring(NODE_PREFIX.length()))
        : Optional.empty();
  }

  private static Csi.Kind kind(int type) {
    return Csi.Kind.newBuilder().setType(type).build();
  }
}
