package io.sandrift.deploy.csi.node;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.Calls;
import io.sandrift.deploy.csi.wire.Endpoint;
import io.sandrift.deploy.csi.wire.Identity;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the CSI driver with kubelet, so that no node-driver-registrar sidecar is needed.
 */
public final class Registration {

  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

  private Registration() {}

  /**
   * @param socket the driver's, as kubelet sees it
   */
  public static Endpoint of(Path socket) {
    return new Endpoint()
        .read(
            Calls.REGISTRATION_INFO,
            none ->
                Csi.PluginInfo.newBuilder()
                    .setType("CSIPlugin")
                    .setName(Identity.DRIVER)
                    .setEndpoint(socket.toString())
                    .addSupportedVersions("1.0.0")
                    .build())
        .read(
            Calls.REGISTRATION_STATUS,
            status -> {
              if (status.getPluginRegistered()) {
                LOG.info("Kubelet has registered the driver");
              } else {
                LOG.error("Kubelet refuses the driver: {}", status.getError());
              }
              return Identity.EMPTY;
            });
  }
}
