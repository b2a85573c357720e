package io.sandrift.deploy.csi.node;

import io.sandrift.deploy.csi.proto.Kubelet;
import io.sandrift.deploy.csi.proto.RegistrationGrpc;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.IdentityService;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the CSI driver with kubelet, so that no node-driver-registrar sidecar is needed. */
public final class Registration {

  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

  private Registration() {}

  /**
   * @param socket the driver's, as kubelet sees it
   */
  public static GrpcEndpoint of(Path socket) {
    return new GrpcEndpoint()
        .read(
            RegistrationGrpc.getGetInfoMethod(),
            none ->
                Kubelet.PluginInfo.newBuilder()
                    .setType("CSIPlugin")
                    .setName(IdentityService.DRIVER)
                    .setEndpoint(socket.toString())
                    .addSupportedVersions("1.0.0")
                    .build())
        .read(
            RegistrationGrpc.getNotifyRegistrationStatusMethod(),
            status -> {
              if (status.getPluginRegistered()) {
                LOG.info("Kubelet has registered the driver");
              } else {
                LOG.error("Kubelet refuses the driver: {}", status.getError());
              }
              return IdentityService.EMPTY;
            });
  }
}
