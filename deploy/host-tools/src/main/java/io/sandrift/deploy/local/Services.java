package io.sandrift.deploy.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts and stops a machine's two Sandrift processes: its ZooKeeper member and its server. */
public interface Services {

  /** The name is that of the command, and of the unit without {@code sandrift-}. */
  enum Service {
    ZOOKEEPER,
    SERVER;

    public String command() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether systemd runs, and knows Sandrift's server. */
  static boolean hasUnits() {
    return Files.isDirectory(Path.of("/run/systemd/system"))
        && Stream.of("/etc", "/lib", "/usr/lib", "/usr/local/lib")
            .anyMatch(
                root -> Files.exists(Path.of(root, "systemd/system/sandrift-server.service")));
  }

  /** Does nothing if it runs. */
  void start(Service service) throws IOException;

  /** Returns when it has stopped. Does nothing if it doesn't run. */
  void stop(Service service) throws IOException;

  /** Also starts one that doesn't run. */
  default void restart(Service service) throws IOException {
    stop(service);
    start(service);
  }

  /** Keeps it from starting at boot. */
  default void disable(Service service) throws IOException {}

  /** Gives a directory and all in it to the user that the units run as, if there are units. */
  default void handOver(Path tree) throws IOException {}

  /**
   * Renumbers the user that the units run as, and its files in those trees. No unit may be running.
   */
  default void changeUid(int uid, List<Path> trees) throws IOException {}

  /** Whether the system says that no time service has set its clock. */
  default boolean isClockUnsynchronized() {
    return false;
  }

  /** Whether it has ended, and won't be restarted. */
  boolean hasEnded(Service service) throws IOException;

  /** Says where its log is, for an error message. */
  String log(Service service);

  /** What the administrator must do to have the processes started at boot; empty if nothing. */
  Optional<String> advice(List<Service> started);
}
