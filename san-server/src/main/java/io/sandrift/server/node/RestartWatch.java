package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Detects that the server needs a restart, because its JDK or its jars were replaced, or the
 * cluster's shared addresses have changed, since the process started.
 */
final class RestartWatch {
  /** Taken once for the process, since a server may start its parts again within it. */
  static final RestartWatch PROCESS =
      new RestartWatch(
          Path.of(System.getProperty("java.home")), System.getProperty("java.class.path"));

  private final Path modules;
  private final List<Path> jars;
  private final String javaStamp;
  private final List<String> jarStamps;

  RestartWatch(Path javaHome, String classPath) {
    modules = javaHome.resolve("lib/modules");
    jars =
        Stream.of(classPath.split(":", -1))
            .filter(entry -> entry.endsWith(".jar"))
            .map(Path::of)
            .toList();
    javaStamp = stamp(modules);
    jarStamps = jars.stream().map(RestartWatch::stamp).toList();
  }

  /** Blocks on the system disk. */
  Optional<Finding> finding(ServerId self, boolean hasOldAddresses) {
    List<String> reasons = new ArrayList<>();
    if (!stamp(modules).equals(javaStamp)) {
      reasons.add("its Java was replaced");
    }
    if (!jars.stream().map(RestartWatch::stamp).toList().equals(jarStamps)) {
      reasons.add("Sandrift's files were replaced");
    }
    if (hasOldAddresses) {
      reasons.add("the cluster's shared addresses have changed");
    }
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                AlertType.RESTART_NEEDED,
                "server %s needs a restart, because %s; run 'sandrift server restart' there"
                    .formatted(self, String.join(", and ", reasons))));
  }

  /** Packages may give every version of a file the same time, so the inode counts, too. */
  private static String stamp(Path file) {
    try {
      return new TreeMap<>(Files.readAttributes(file, "fileKey,lastModifiedTime,size")).toString();
    } catch (IOException e) {
      return "";
    }
  }
}
