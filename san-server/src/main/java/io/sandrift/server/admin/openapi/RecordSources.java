package io.sandrift.server.admin.openapi;

import com.sun.source.tree.ClassTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Finds records and their comments in the source tree, with the JDK's parser. */
final class RecordSources {

  private static final Pattern INLINE_TAG =
      Pattern.compile("\\{@(?:code|link|linkplain) #?([^}]*)}");

  /**
   * A record's comment as plain text.
   *
   * @param summary its first paragraph
   * @param components the text of each {@code @param}
   */
  record Comment(String summary, Map<String, String> components) {
    static final Comment NONE = new Comment("", Map.of());
  }

  private final List<Path> roots;
  private final Map<Class<?>, Map<String, Comment>> byFile = new HashMap<>();
  private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
  private final StandardJavaFileManager files =
      compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);

  /**
   * @param roots the folders in which packages begin
   */
  RecordSources(List<Path> roots) {
    this.roots = roots;
  }

  /** The top-level classes in a package and below it, by simple name. */
  Map<String, String> classesBelow(String packageName) throws IOException {
    Map<String, String> names = new HashMap<>();
    for (Path root : roots) {
      Path folder = root.resolve(packageName.replace('.', '/'));
      if (Files.isDirectory(folder)) {
        try (Stream<Path> all = Files.walk(folder)) {
          all.map(file -> root.relativize(file).toString())
              .filter(name -> name.endsWith(".java"))
              .map(name -> name.replace(".java", "").replace(File.separatorChar, '.'))
              .forEach(name -> names.put(name.substring(name.lastIndexOf('.') + 1), name));
        }
      }
    }
    return names;
  }

  Comment commentOf(Class<?> type) {
    return byFile
        .computeIfAbsent(type.getNestHost(), this::parse)
        .getOrDefault(type.getSimpleName(), Comment.NONE);
  }

  private Map<String, Comment> parse(Class<?> topLevel) {
    Path file =
        roots.stream()
            .map(root -> root.resolve(topLevel.getName().replace('.', '/') + ".java"))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "none of " + roots + " has the source of " + topLevel));
    JavacTask task =
        (JavacTask)
            compiler.getTask(
                null, files, null, List.of("-proc:none"), null, files.getJavaFileObjects(file));
    Map<String, Comment> comments = new HashMap<>();
    TreePathScanner<Void, Void> scanner =
        new TreePathScanner<>() {
          @Override
          public Void visitClass(ClassTree type, Void unused) {
            String text = Trees.instance(task).getDocComment(getCurrentPath());
            if (text != null) {
              comments.put(type.getSimpleName().toString(), comment(text));
            }
            return super.visitClass(type, null);
          }
        };
    try {
      task.parse().forEach(unit -> scanner.scan(unit, null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return comments;
  }

  private static Comment comment(String javadoc) {
    String[] parts = javadoc.split("(?m)^\\s*@param ", -1);
    Map<String, String> components = new HashMap<>();
    for (int i = 1; i < parts.length; i++) {
      String[] nameAndText = plain(parts[i]).split(" ", 2);
      components.put(nameAndText[0], nameAndText[1]);
    }
    return new Comment(plain(parts[0].split("<p>", 2)[0]), components);
  }

  private static String plain(String text) {
    return INLINE_TAG.matcher(text.strip().replaceAll("\\s+", " ")).replaceAll("`$1`");
  }
}
