package io.sandrift.deploy.linux;

import io.sandrift.volume.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs programs and reads files on the Linux machine whose disks and mounts are managed. All access
 * to that machine goes through this interface. Failures are {@link HostFailure}s.
 */
public interface Host {

  /** The exit code and output of a program. */
  record Result(int exitCode, String output, String errors) {

    /** Returns the output of a program that has succeeded. */
    public String require(String action) {
      return require(action, "");
    }

    /** The same, with advice that follows the error. */
    public String require(String action, String advice) {
      if (exitCode != 0) {
        throw HostFailure.temporary(
            "could not "
                + action
                + " (exit code "
                + exitCode
                + "): "
                + Words.shortened(errors.strip(), 500)
                + (advice.isEmpty() ? "" : "; " + advice));
      }
      return output;
    }
  }

  /**
   * Runs a program, and kills it after the timeout. In a container, the program comes from the
   * container's image.
   */
  Result run(Duration limit, List<String> command);

  /**
   * Runs the machine's own client of a daemon, such as iscsiadm for iscsid, in that daemon's
   * namespaces.
   */
  Result runInNamespacesOf(String daemon, Duration limit, List<String> command);

  /** The directory that is the root for one of the machine's daemons. */
  default Path rootOf(String daemon) {
    return Path.of("/");
  }

  /** Returns a file's stripped text; empty if there is no such file. */
  Optional<String> read(String path);

  /** Returns the names in a directory; none if there is no such directory. */
  List<String> list(String directory);

  /** Runs a quick program that must succeed, and returns its output. */
  default String run(String... command) {
    return run(Duration.ofSeconds(30), List.of(command))
        .require("run " + String.join(" ", command));
  }
}
