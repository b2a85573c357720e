package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.Checkpoint;
import io.sandrift.deploy.images.CopyEndpoint;
import io.sandrift.deploy.images.EndpointSource;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Runs a resumable raw copy between disks and image files, and checks that their sizes and sector
 * sizes are compatible.
 */
final class ImageCopy {

  private ImageCopy() {}

  /**
   * @param advice takes what the user should do if the copy fails from then on
   */
  static void run(
      CopyJob job,
      CopyEndpoint from,
      CopyEndpoint to,
      Checkpoint checkpoint,
      Consumer<String> advice)
      throws IOException {
    advice.accept("repeat the same command to resume");
    job.copy().resume(from, to, checkpoint, job.damage());
    if (job.options().isVerify()) {
      advice.accept("the same command verifies again, and with --restart it copies anew");
      job.copy()
          .verify(new EndpointSource(from, from.rangesFrom(0), job.damage()), to, from.sizeBytes());
    }
    checkpoint.delete();
  }

  static void requireFit(long size, long destinationBytes, int blockBytes) {
    if (size == 0) {
      // A failed export leaves an empty file. Importing it would zero the whole destination.
      throw new CommandFailure(ExitCode.FAILURE, "the source is empty");
    }
    if (size % blockBytes != 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the source's "
              + size
              + " bytes are no whole number of the destination's blocks of "
              + blockBytes
              + " bytes; is it truncated, encrypted, or an export whose beginning is damaged?");
    }
    if (destinationBytes < size) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the source has "
              + size
              + " bytes and the destination only "
              + destinationBytes
              + "; make it larger, as with 'sandrift volume resize'");
    }
  }

  /**
   * @param isLiteral whether the user has asked for the bytes as they are, and needs only a warning
   */
  static void requireSameSectors(
      CopyJob job, int sourceBytes, int destinationBytes, boolean isLiteral) {
    if (sourceBytes == destinationBytes) {
      return;
    }
    String difference =
        "the source has sectors of %d bytes and the destination of %d, so hosts won't find its partitions"
            .formatted(sourceBytes, destinationBytes);
    if (!isLiteral) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%s; use a destination with the same size ('sandrift volume create --block-size %d'), or copy a raw image or disk all the same with --format raw"
              .formatted(difference, sourceBytes));
    }
    job.tell("Warning: " + difference + ".");
  }
}
