package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the example programs, which the build doesn't otherwise compile. */
@Tag("S9")
class ExamplesTest {

  @TempDir Path classes;

  @Test
  void everyExampleCompiles() throws Exception {
    List<Path> examples;
    try (Stream<Path> files = Files.list(Path.of("examples"))) {
      examples = files.filter(file -> file.toString().endsWith(".java")).toList();
    }
    assertThat(examples).isNotEmpty();
    assertCompiles(examples);
  }

  @Test
  void theExampleOfTheApiPageCompiles() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "api.md"));
    int start =
        page.indexOf("```java\n", page.indexOf("## The Java client")) + "```java\n".length();
    String example = page.substring(start, page.indexOf("```", start));

    assertCompiles(List.of(Files.writeString(classes.resolve("FirstBlock.java"), example)));
  }

  private void assertCompiles(List<Path> examples) throws Exception {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      boolean compiles =
          compiler
              .getTask(
                  said,
                  files,
                  null,
                  List.of(
                      "-proc:none",
                      "-d",
                      classes.toString(),
                      "-cp",
                      System.getProperty("java.class.path")),
                  null,
                  files.getJavaFileObjectsFromPaths(examples))
              .call();
      assertThat(compiles).as(said.toString()).isTrue();
    }
  }
}
