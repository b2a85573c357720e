package io.sandrift.deploy.devices;

import java.util.List;
import java.util.UUID;

/** SAS drives that exist only as values. */
public final class MadeUpDevices {
  private MadeUpDevices() {}

  public static Device withXfs(String label, String serial) {
    Device.Signature xfs =
        new Device.Signature("/dev/sdx", "xfs", label, new UUID(0, 1).toString());
    return new Device(
        "/dev/sdx",
        1L << 30,
        "",
        serial,
        Device.Kind.INTERNAL,
        true,
        List.of(),
        "",
        List.of(xfs),
        true);
  }
}
