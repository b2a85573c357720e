package io.sandrift.deploy.images.command;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.deploy.client.InitiatorMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.VolumeAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An iSCSI session to the volume that is being imported or exported. An administrator's token opens
 * it regardless of its access list. Other users, and callers that specify a login identity, log in
 * as ordinary initiators.
 */
final class OpenedVolume implements AutoCloseable {

  private final BlockDevice device;
  private final @Nullable VolumePass pass;

  private OpenedVolume(BlockDevice device, @Nullable VolumePass pass) {
    this.device = device;
    this.pass = pass;
  }

  /**
   * @throws CommandFailure if no portal accepts the login
   */
  static OpenedVolume open(
      VolumeAddress volume,
      DeviceUrl url,
      Initiator initiator,
      InitiatorMixin how,
      InitiatorOptions options) {
    Optional<VolumeAddress.Pass> first =
        how.hasExplicitIdentity() || url.user() != null ? Optional.empty() : volume.pass("");
    if (first.isEmpty()) {
      return new OpenedVolume(how.open(initiator, url, options), null);
    }
    VolumePass pass = new VolumePass(volume, first.get(), options);
    try {
      return new OpenedVolume(how.open(initiator, url, pass::options), pass);
    } catch (RuntimeException e) {
      pass.close();
      throw e;
    }
  }

  BlockDevice device() {
    return device;
  }

  @Override
  public void close() {
    if (pass != null) {
      pass.close();
    }
    device.close();
  }
}
