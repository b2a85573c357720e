package io.sandrift.deploy.devices;

import java.util.List;
import java.util.UUID;

/** Creates {@link Device} records of fictitious SAS drives for tests. */
public final class FakeDevices {
  private FakeDevices() {}

  public static Device withXfs(String label, String serial) {
    Device.Signature xfs =
        new Device.Signature("/dev/sdx", "xfs", label, new UUID(0, 1).toString());
    return with(serial, List.of(xfs));
  }

  public static Device afterWipefs(String serial) {
    return with(serial, List.of());
  }

  private static Device with(String serial, List<Device.Signature> signatures) {
    return new Device(
        "/dev/sdx",
        1L << 30,
        "",
        serial,
        Device.Kind.INTERNAL,
        true,
        List.of(),
        "",
        signatures,
        true);
  }
}
