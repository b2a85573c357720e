package io.sandrift.deploy.csi.node;

import io.sandrift.client.Allocation;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.client.NotAllowedException;
import io.sandrift.deploy.csi.wire.Login;
import io.sandrift.deploy.csi.wire.Refusal;
import io.sandrift.iscsi.text.IscsiName;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Asks the target itself, by a session of the driver's own. */
final class TargetQueries {

  private TargetQueries() {}

  /**
   * Whether nothing was ever written to the volume, or all was trimmed. A probe of the device can't
   * tell: when it fails, that looks the same.
   *
   * @throws Refusal if the target doesn't say
   */
  static boolean isBlank(Login login, String secret) {
    try (Initiator initiator = initiator(login.initiator());
        BlockDevice device =
            initiator.open(url(login.portals(), login.target(), login.chapUser(), secret))) {
      if (!login
              .wwid()
              .endsWith(device.info().serial().substring(device.info().serial().length() / 2))
          && login.wwid().startsWith("naa.6")) {
        throw Refusal.precondition("target " + login.target() + " is not the disk " + login.wwid());
      }
      for (long offset = 0; offset < device.sizeBytes(); ) {
        for (Allocation run : device.allocation(offset)) {
          if (run.isMapped()) {
            return false;
          }
          offset = run.offset() + run.length();
        }
      }
      return true;
    } catch (IOException e) {
      throw Refusal.unavailable(
          "can't tell whether "
              + login.target()
              + " is blank, so it isn't formatted: "
              + e.getMessage());
    }
  }

  /**
   * Whether the target says that the disk's initiator name is not allowed. That is final: while an
   * attachment lasts, a refusal has another status.
   */
  static boolean isFenced(Disks.Disk disk) {
    try (Initiator initiator = initiator(disk.initiator())) {
      initiator.open(url(disk.portals(), disk.target(), "", "")).close();
      return false;
    } catch (IOException e) {
      return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
          .anyMatch(NotAllowedException.class::isInstance);
    }
  }

  private static Initiator initiator(String name) {
    return new Initiator(InitiatorOptions.DEFAULT.withInitiatorName(new IscsiName(name)));
  }

  private static DeviceUrl url(List<String> portals, String target, String user, String secret) {
    return DeviceUrl.parse(
        "iscsi://"
            + (secret.isEmpty() ? "" : user + "%" + secret + "@")
            + String.join(",", portals)
            + "/"
            + target
            + "/0");
  }
}
