package io.sandrift.server.node;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The files through which the {@code sandrift demo} process and its servers exchange the demo's
 * state. A system property names their directory; it is not set for a server of a real cluster.
 */
public record DemoFiles(Path directory) {

  private static final String PROPERTY = "sandrift.demo.files";

  static Optional<DemoFiles> ofThisServer() {
    return Optional.ofNullable(System.getProperty(PROPERTY)).map(Path::of).map(DemoFiles::new);
  }

  /** Makes a server use these files. */
  public String javaOption() {
    return "-D" + PROPERTY + "=" + directory;
  }

  /** The demo writes here what the dashboard shows. */
  public Path state() {
    return directory.resolve("state.json");
  }

  /** A server writes here which scene the user has asked for. */
  public Path requestedScene() {
    return directory.resolve("wish");
  }

  /** If this file exists, it holds the simulated speed of each server's link in Mbit/s. */
  public Path link() {
    return directory.resolve("link");
  }
}
