package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.format.QemuImg;
import io.sandrift.deploy.images.format.VirtualDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Imports the disk file of a virtual machine. It is converted to a temporary raw image first, so a
 * file that can't be converted leaves the volume as it was.
 */
final class VirtualDiskImport {

  private final CopyJob job;
  private final ImageImport images;
  private final Path workDirectory;

  VirtualDiskImport(CopyJob job, ImageImport images, Path workDirectory) {
    this.job = job;
    this.images = images;
    this.workDirectory = workDirectory;
  }

  void run(ImportSource source, VirtualDisk format) throws IOException {
    images.refuseEarly();
    Path directory = temporaryDirectory();
    Path file = source.isPlainFile() ? source.place().file() : saved(source, directory);
    Path raw = temporaryFile(directory, "disk.raw");
    QemuImg image = QemuImg.of(file, format);
    job.cleanup().setUp(() -> {}, image::close, "qemu-img may still run");
    images.requireFitsVolume(image.sizeBytes());
    job.tell("Converting the " + format + " image with qemu-img, in " + directory + ".");
    image.convertTo(raw);
    source.requireUnchanged();
    images.fromConverted(source, raw);
  }

  /** qemu-img reads only files. */
  private Path saved(ImportSource source, Path directory) throws IOException {
    Path file = temporaryFile(directory, "image");
    job.tell("Saving the image in " + directory + ".");
    Files.copy(source.content(), file);
    return file;
  }

  /** Only its owner can enter it, since it will hold the guest's data. */
  private Path temporaryDirectory() throws IOException {
    Path directory = Files.createTempDirectory(workDirectory, "sandrift-import-");
    deleteAtEnd(directory);
    return directory;
  }

  private Path temporaryFile(Path directory, String name) throws IOException {
    Path file = directory.resolve(name);
    deleteAtEnd(file);
    return file;
  }

  private void deleteAtEnd(Path path) throws IOException {
    job.cleanup().setUp(() -> {}, () -> Files.deleteIfExists(path), "delete " + path);
  }
}
