package io.sandrift.deploy.linux;

import io.sandrift.client.Allocation;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.client.NoSuchTargetException;
import io.sandrift.client.NotAllowedException;
import io.sandrift.iscsi.text.IscsiName;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Queries an iSCSI target through a short session of the Java initiator: whether a volume is blank,
 * what its serial number is, and whether this host is fenced.
 */
public final class TargetQueries {

  /** What the target's answers say about a disk's attachment. */
  public enum Admission {
    /** The attachment lasts, or the target doesn't tell. */
    POSSIBLE,
    /** The initiator name is not allowed. That is final: other refusals have another status. */
    FENCED,
    /**
     * Every portal says that there is no such target: the volume was deleted by force. A server
     * that can't open the volume may say so too.
     */
    NO_TARGET
  }

  private TargetQueries() {}

  /**
   * Whether nothing was ever written to the volume, or all was trimmed. A probe of the device can't
   * tell: when it fails, that looks the same.
   *
   * @throws HostFailure if the target doesn't say
   */
  public static boolean isBlank(Login login, String secret) {
    try (Initiator initiator = initiator(login.initiator());
        BlockDevice device =
            initiator.open(url(login.portals(), login.target(), login.chapUser(), secret))) {
      if (!login
              .wwid()
              .endsWith(device.info().serial().substring(device.info().serial().length() / 2))
          && login.wwid().startsWith("naa.6")) {
        throw HostFailure.permanent(
            "target " + login.target() + " is not the disk " + login.wwid());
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
      throw HostFailure.temporary(
          "can't tell whether "
              + login.target()
              + " is blank, so it isn't formatted: "
              + e.getMessage());
    }
  }

  /**
   * The serial number of another target that admits this login; empty if there is no such target.
   */
  public static Optional<String> serialOf(String target, Login login, String secret) {
    try (Initiator initiator = initiator(login.initiator());
        BlockDevice device =
            initiator.open(url(login.portals(), target, login.chapUser(), secret))) {
      return Optional.of(device.info().serial());
    } catch (IOException e) {
      if (isCausedBy(e, NoSuchTargetException.class)) {
        return Optional.empty();
      }
      throw HostFailure.temporary("can't log in to " + target + ": " + e.getMessage());
    }
  }

  /** Tries a login with the disk's initiator name at each of its portals. */
  public static Admission admission(HostDisks.Disk disk) {
    boolean isMissing = true;
    try (Initiator initiator = initiator(disk.initiator())) {
      for (String portal : disk.portals()) {
        try {
          initiator.open(url(List.of(portal), disk.target(), "", "")).close();
          return Admission.POSSIBLE;
        } catch (IOException e) {
          if (isCausedBy(e, NotAllowedException.class)) {
            return Admission.FENCED;
          }
          isMissing &= isCausedBy(e, NoSuchTargetException.class);
        }
      }
    }
    return isMissing ? Admission.NO_TARGET : Admission.POSSIBLE;
  }

  private static boolean isCausedBy(Throwable failure, Class<? extends IOException> type) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(type::isInstance);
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
