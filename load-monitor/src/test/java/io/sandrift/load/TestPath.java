package io.sandrift.load;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Restricts the programs that tests can find on their PATH, as if the machine had only a base
 * system. The POM gives each process of tests one folder as its PATH. This class fills it with
 * Java, a base system's commands, and each {@link Program} that the running tests have required. So
 * a test that forgets to require one fails on its author's machine too. JUnit loads this class as a
 * service. For all threads.
 */
public final class TestPath implements TestExecutionListener {

  static final String OF_MACHINE = System.getProperty("test.machinePath", System.getenv("PATH"));

  /** Null outside Maven, where tests have the machine's PATH. */
  private static final @Nullable String FOLDER =
      System.getenv("PATH").matches("[^:]*/test-path-\\d+") ? System.getenv("PATH") : null;

  /** Add only what the smallest Debian has. It has neither kill nor ps. */
  private static final String BASE =
      """
      awk basename bash cat chmod chown cp cut date dd df diff dirname du echo env false find grep
      gzip head id install ln locale ls mkdir mkfifo mktemp mv printf readlink realpath rm rmdir sed
      sh sleep sort stat sync tail tar tee test timeout touch tr true truncate uname wc xargs
      blkdiscard blkid blockdev findmnt fsfreeze losetup lsblk mount nsenter setpriv setsid umount
      fallocate unshare wipefs""";

  private static final List<Path> OF_CLASS = new ArrayList<>();
  private static final List<Path> OF_TESTS = new ArrayList<>();
  private static int runningTests;
  private static boolean isFilled;

  static Stream<Path> onMachine(String command) {
    return Stream.of(OF_MACHINE.split(File.pathSeparator))
        .map(directory -> Path.of(directory, command).toAbsolutePath())
        .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path));
  }

  /** The command gets the machine's PATH back, on which gcc, for one, finds its assembler. */
  static synchronized void add(Path command) {
    if (FOLDER == null) {
      return;
    }
    Path script = Path.of(FOLDER).resolve(command.getFileName());
    if (Files.exists(script, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      Files.writeString(
          script,
          "#!/bin/sh\nPATH=%s exec %s \"$@\"\n"
              .formatted(quoted(OF_MACHINE), quoted(command.toString())));
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    (runningTests > 0 ? OF_TESTS : OF_CLASS).add(script);
  }

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    fill();
  }

  @Override
  public void executionStarted(TestIdentifier node) {
    synchronized (TestPath.class) {
      runningTests += node.isTest() ? 1 : 0;
    }
  }

  @Override
  public void executionFinished(TestIdentifier node, TestExecutionResult result) {
    synchronized (TestPath.class) {
      if (node.isTest() && --runningTests == 0) {
        remove(OF_TESTS);
      } else if (node.getSource().orElse(null) instanceof ClassSource source
          && !source.getClassName().contains("$")) {
        remove(OF_CLASS);
      }
    }
  }

  private static synchronized void fill() {
    if (FOLDER == null || isFilled) {
      return;
    }
    isFilled = true;
    try (Stream<Path> old = Files.list(Files.createDirectories(Path.of(FOLDER)))) {
      remove(new ArrayList<>(old.toList()));
      Files.createSymbolicLink(
          Path.of(FOLDER, "java"), Path.of(System.getProperty("java.home"), "bin", "java"));
      for (String command : BASE.split("\\s")) {
        Optional<Path> found = onMachine(command).findFirst();
        if (found.isPresent()) {
          Files.createSymbolicLink(Path.of(FOLDER, command), found.get());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void remove(List<Path> commands) {
    commands.forEach(command -> command.toFile().delete());
    commands.clear();
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
