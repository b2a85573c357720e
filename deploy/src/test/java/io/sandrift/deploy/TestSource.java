package io.sandrift.deploy;

import io.sandrift.load.Sources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A test source file of any module.
 *
 * @param type the name of its class, without the package
 * @param text the file's content
 */
record TestSource(String type, String text) {

  static List<TestSource> all() {
    return Sources.tests().stream().map(TestSource::read).toList();
  }

  private static TestSource read(Path file) {
    try {
      return new TestSource(
          file.getFileName().toString().replace(".java", ""), Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
