package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every user of a machine can read a command's arguments, so a join token needn't be one. */
@Tag("security")
class JoinCommandTest {

  @Test
  void withoutAnArgumentTheTokenIsExpectedAsInput(@TempDir Path path) {
    StringWriter said = new StringWriter();
    InputStream usual = System.in;
    System.setIn(InputStream.nullInputStream());
    try {
      Sandrift.commandLineFor("cluster", Map.of())
          .setErr(new PrintWriter(said))
          .execute("cluster", "join", "--cluster-dir", path.toString());
    } finally {
      System.setIn(usual);
    }

    assertThat(said.toString()).contains("no token was given", "standard input");
  }
}
