package io.sandrift.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.load.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the scripts in {@code src/test/python} that make drives or networks of their own. */
public final class PythonScripts {
  private PythonScripts() {}

  /** Skips the test unless this machine can make drives. */
  public static void requireDrives() throws Exception {
    assumeTrue(
        Files.isWritable(Path.of("/dev/fuse"))
            && Files.isWritable(Path.of("/dev/loop-control"))
            && Tool.run(Duration.ofMinutes(1), "unshare", "--mount", "--net", "true").exitCode()
                == 0,
        "needs root, FUSE and loop devices");
    Program.PYTHON.require();
    Program.GCC.require();
    Program.IP.require();
    Program.XFSPROGS.require();
    Program.E2FSPROGS.require();
  }

  /** Skips the test unless this machine can make network namespaces. */
  public static void requireNamespaces() throws Exception {
    assumeTrue(
        Tool.run(
                    Duration.ofMinutes(1),
                    "unshare",
                    "--net",
                    "--pid",
                    "--mount-proc",
                    "--fork",
                    "true")
                .exitCode()
            == 0,
        "needs root");
    Program.PYTHON.require();
    Program.IP.require();
    Program.NFT.require();
  }

  /**
   * Runs a script that uses {@code machines.py}, and fails unless it passes.
   *
   * @param script its name and arguments, separated by spaces
   */
  public static void runOnMachines(String script) throws Exception {
    Tool.Result result =
        Tool.run(Duration.ofMinutes(20), ("python3 -B src/test/python/" + script).split(" "));

    System.out.println(result.output());
    result.expectSuccess();
  }

  /**
   * @param directory receives the script's images and logs
   * @param script its name and arguments, separated by spaces
   */
  public static Tool.Result run(Path directory, String script) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "TMPDIR=" + directory,
                "JAVA=" + ClassArchive.JAVA,
                "SANDRIFT_CLASSES="
                    + LoadSensorOptions.CALM
                    + "\n"
                    + String.join("\n", ClassArchive.options()),
                "timeout", // lets it end its servers and drives
                "--foreground",
                "25m",
                "python3"));
    command.addAll(List.of(("src/test/python/" + script).split(" ")));
    Tool.Result result = Tool.run(Duration.ofMinutes(27), command.toArray(String[]::new));
    System.out.println(result.output());
    return result;
  }
}
