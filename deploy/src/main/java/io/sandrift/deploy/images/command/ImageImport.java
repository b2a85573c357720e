package io.sandrift.deploy.images.command;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.deploy.images.Checkpoint;
import io.sandrift.deploy.images.Copy;
import io.sandrift.deploy.images.CopyEndpoint;
import io.sandrift.deploy.images.EndpointSink;
import io.sandrift.deploy.images.ImageFile;
import io.sandrift.deploy.images.IscsiEndpoint;
import io.sandrift.deploy.images.StreamSource;
import io.sandrift.deploy.images.command.ImageCopy.Comparison;
import io.sandrift.deploy.images.format.FirstBytes;
import io.sandrift.deploy.images.format.SectorSize;
import io.sandrift.deploy.images.format.VirtualDisk;
import io.sandrift.volume.catalog.ByteSize;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;

/** Copies a raw image, or a disk of another target, onto a volume. */
final class ImageImport {

  private final CopyJob job;
  private final ImportMark mark;
  private final boolean overwrite;
  private final boolean isLiteral;

  /**
   * @param isLiteral whether to take the bytes as they are, whatever they look like
   */
  ImageImport(CopyJob job, boolean overwrite, boolean isLiteral) {
    job.volume().state().ifPresent(job::requireReplaceable);
    this.job = job;
    this.mark = ImportMark.find(job);
    this.overwrite = overwrite;
    this.isLiteral = isLiteral;
  }

  void fromDisk(String text) throws IOException {
    DeviceUrl url = job.url(text);
    BlockDevice ours = job.openVolume();
    BlockDevice theirs = job.openDisk(url);
    ImageCopy.requireSameSectors(job, theirs.blockBytes(), ours.blockBytes(), isLiteral);
    copy(
        new IscsiEndpoint(theirs, false),
        url + " " + theirs.info().serial(),
        ours,
        Comparison.ALWAYS);
    mark.end();
  }

  void from(ImportSource source) throws IOException {
    BlockDevice ours = job.openVolume();
    requireSameSectors(SectorSize.ofRawImage(FirstBytes.peek(source.content())), ours);
    if (source.isPlainFile()) {
      fromFile(source, ours);
    } else {
      fromStream(source, new IscsiEndpoint(ours, true));
    }
    mark.onFailureAdvise("repeat with --overwrite");
    source.requireUnchanged();
    mark.end();
  }

  private void fromFile(ImportSource source, BlockDevice ours) throws IOException {
    Path file = source.place().file();
    try (ImageFile image = new ImageFile(file)) {
      boolean isVhd = source.mayBe(VirtualDisk.VHD) && VirtualDisk.isFixedVhd(file);
      copy(
          isVhd ? image.withoutLast(VirtualDisk.VHD_FOOTER_BYTES) : image,
          nameOf(source),
          ours,
          // Writes to a block device don't change its modification time.
          source.place().isBlockDevice() ? Comparison.ALWAYS : Comparison.IF_RESUMED);
    }
  }

  /** Imports the raw image that was made of a virtual machine's disk file. */
  void fromConverted(ImportSource source, Path raw) throws IOException {
    BlockDevice ours = job.openVolume();
    requireSameSectors(SectorSize.ofGuestDisk(FirstBytes.of(raw)), ours);
    try (ImageFile image = new ImageFile(raw)) {
      // A pipe has no identity, so the checkpoint uses the temporary file's name.
      copy(
          image,
          source.isPipe() ? raw.toString() : nameOf(source) + " converted",
          ours,
          Comparison.IF_RESUMED);
    }
    mark.end();
  }

  /** Before long preparations, refuses a volume that is missing or must not be replaced. */
  void refuseEarly() {
    if (!mark.wasIncomplete()) {
      requireConsent();
    }
  }

  void requireFitsVolume(long sizeBytes) {
    job.volume()
        .state()
        .ifPresent(
            volume -> ImageCopy.requireFit(sizeBytes, volume.sizeBytes(), volume.blockBytes()));
  }

  private void requireSameSectors(OptionalInt sectorBytes, BlockDevice ours) {
    sectorBytes.ifPresent(
        bytes -> ImageCopy.requireSameSectors(job, bytes, ours.blockBytes(), isLiteral));
  }

  /**
   * Identifies the file by path and modification time, so that a copy never resumes with another
   * image of the same name.
   */
  private static String nameOf(ImportSource source) throws IOException {
    Path file = source.place().file();
    return file + " " + Files.getLastModifiedTime(file);
  }

  private void fromStream(ImportSource source, IscsiEndpoint ours) throws IOException {
    requireConsent();
    long sizeBytes = source.isPipe() ? Copy.UNKNOWN : check(source, ours);
    StreamSource image = new StreamSource(source.content(), ours, source.mayBe(VirtualDisk.VHD));
    job.copy()
        .run(
            image,
            mark.beginAtFirstChunk(
                source.name(), "repeat with --overwrite", EndpointSink.replacing(ours)),
            sizeBytes);
    long rest = ours.sizeBytes() - image.bytesRead();
    if (rest > 0) {
      job.tell(
          "The image ended there; the volume's other " + new ByteSize(rest) + " are zeros now.");
    }
    if (job.options().isVerify()) {
      try (BufferedInputStream again = source.again()) {
        job.copy()
            .verify(new StreamSource(again, ours, source.mayBe(VirtualDisk.VHD)), ours, sizeBytes);
      }
    }
  }

  /** Unpacks a file once without writing, to learn that it is whole and fits. Returns its size. */
  private long check(ImportSource source, IscsiEndpoint ours) throws IOException {
    try (BufferedInputStream again = source.again()) {
      StreamSource image = new StreamSource(again, ours, source.mayBe(VirtualDisk.VHD));
      job.copy().check(image, Copy.UNKNOWN);
      return image.bytesRead();
    }
  }

  /**
   * @param name identifies the source in the checkpoint and in the import mark
   */
  private void copy(CopyEndpoint source, String name, BlockDevice device, Comparison comparison)
      throws IOException {
    IscsiEndpoint ours = new IscsiEndpoint(device, true);
    Checkpoint checkpoint =
        job.options().checkpoint(name, job.identityOf(device), source.sizeBytes());
    if (!job.options().resumesFrom(checkpoint) || !mark.mayResume(name)) {
      requireConsent();
      checkpoint.delete();
    }
    ImageCopy.requireFit(source.sizeBytes(), ours.sizeBytes(), ours.blockBytes());
    mark.begin(name, "repeat with --overwrite");
    ImageCopy.run(job, source, ours, checkpoint, comparison, mark::onFailureAdvise);
  }

  private void requireConsent() {
    if (job.volume().hasData() && !overwrite) {
      throw job.refusalToReplaceData();
    }
  }
}
