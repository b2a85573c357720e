package io.sandrift.server.drives;

import static io.sandrift.server.drives.DriveFile.PAGE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A real file system on a loop device, on the faulty drive of {@code volatile-drive.c}. */
final class RealDrive implements FaultyFile {

  private static final Path SOURCE = Path.of("../deploy/src/test/c/volatile-drive.c");

  /** The smallest XFS has 300 MiB. */
  private static final int IMAGE_BYTES = 320 << 20;

  private final FileLayer layer = new SystemFiles();
  private final Path program;
  private final Path image;
  private final Path device;
  private final Path mountPoint;
  private final List<Path> mounted = new ArrayList<>();
  private Process drive;
  private BufferedReader answers;

  RealDrive(Path directory) {
    program = directory.resolve("volatile-drive");
    image = directory.resolve("image");
    device = directory.resolve("device");
    mountPoint = directory.resolve("mount");
  }

  void mount(String fileSystem) throws IOException {
    run("gcc", "-o", program, SOURCE);
    run("truncate", "-s", IMAGE_BYTES, image);
    run("mkfs." + fileSystem, "-q", "-b", fileSystem.equals("xfs") ? "size=4096" : "4096", image);
    Files.createFile(device);
    drive = new ProcessBuilder(program.toString(), image.toString(), device.toString()).start();
    answers = drive.inputReader(UTF_8);
    if (answers.readLine() == null) {
      throw new IOException("the drive doesn't start");
    }
    mounted.add(device);
    run("mount", "-t", fileSystem, "-o", "loop,noatime", device, Files.createDirectory(mountPoint));
    mounted.add(0, mountPoint);
  }

  void unmount() throws IOException {
    try {
      for (Path path : mounted) {
        run("umount", "--lazy", path);
      }
    } finally {
      if (drive != null) {
        drive.getOutputStream().close();
        drive.onExit().join();
      }
    }
  }

  @Override
  public FileLayer layer() {
    return layer;
  }

  @Override
  public Path path() {
    return mountPoint.resolve("file");
  }

  @Override
  public void makeUnreadable(int page) throws IOException {
    tell("fault unreadable " + placeOf(page) + " 0");
  }

  @Override
  public void makeUnwritable(int page) throws IOException {
    tell("fault unwritable " + placeOf(page) + " 0");
  }

  @Override
  public void misdirect(int page, int landing) throws IOException {
    tell("fault misdirected " + placeOf(page) + " " + (landing < 0 ? -1 : placeOf(landing)));
  }

  @Override
  public void failWriteback() throws IOException {
    try (FileLayer.ExtentFile file = layer.open(path())) {
      file.startWriteback(0, file.size());
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> !tell("hits").equals("0"));
  }

  @Override
  public void repair() throws IOException {
    tell("fault none 0 0");
  }

  /** Finds the first version of a page in the image. */
  private long placeOf(int page) throws IOException {
    byte[] wanted = DriveContractTest.bytesOf(page, 0).array();
    byte[] found = new byte[PAGE];
    try (RandomAccessFile in = new RandomAccessFile(image.toFile(), "r")) {
      for (long at = 0; at < IMAGE_BYTES; at += PAGE) {
        in.readFully(found);
        if (Arrays.equals(found, wanted)) {
          return at;
        }
      }
    }
    throw new IOException("page " + page + " isn't on the drive");
  }

  private String tell(String line) throws IOException {
    drive.getOutputStream().write((line + "\n").getBytes(UTF_8));
    drive.getOutputStream().flush();
    return answers.readLine();
  }

  private static void run(Object... words) throws IOException {
    List<String> command = Arrays.stream(words).map(String::valueOf).toList();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " has failed: " + output);
    }
  }
}
