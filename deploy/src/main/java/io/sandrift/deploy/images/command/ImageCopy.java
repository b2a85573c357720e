package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.Checkpoint;
import io.sandrift.deploy.images.CopyEndpoint;
import io.sandrift.deploy.images.CopyMismatchException;
import io.sandrift.deploy.images.DamagedRanges;
import io.sandrift.deploy.images.EndpointSink;
import io.sandrift.deploy.images.EndpointSource;
import io.sandrift.deploy.images.Source;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a resumable raw copy between disks and image files, and checks that their sizes and sector
 * sizes are compatible.
 */
final class ImageCopy {

  /** When a copy is compared with its source, even without {@code --verify}. */
  enum Comparison {
    /** The source can't change, and nobody else writes to the destination. */
    ON_REQUEST,

    /** Either side may have changed since an earlier run. */
    IF_RESUMED,

    /**
     * The source may be in use. If a second pass reads the same data, the copy shows the moment
     * between the passes.
     */
    ALWAYS
  }

  private ImageCopy() {}

  /**
   * @param checkpoint null if the copy can't be resumed
   * @param advice takes what the user should do if the copy fails from then on
   */
  static void run(
      CopyJob job,
      CopyEndpoint from,
      CopyEndpoint to,
      @Nullable Checkpoint checkpoint,
      Comparison comparison,
      Consumer<String> advice)
      throws IOException {
    boolean isResumed = checkpoint != null && checkpoint.done() > 0;
    if (checkpoint == null) {
      advice.accept("repeat the command");
      job.copy().run(source(job, from), EndpointSink.replacing(to), from.sizeBytes());
    } else {
      advice.accept("repeat the same command to resume");
      job.copy().resume(from, to, checkpoint, job.damage());
    }
    try {
      if (job.options().isVerify() || needs(comparison, isResumed, job.damage())) {
        job.copy().verify(source(job, from), to, from.sizeBytes());
      }
    } catch (CopyMismatchException e) {
      forget(checkpoint);
      if (!isResumed) {
        advice.accept("stop whatever writes to the source, and repeat with --overwrite");
        throw e;
      }
      job.tell("What the earlier run has copied is out of date; copying everything again.");
      run(job, from, to, checkpoint, comparison, advice);
    }
    forget(checkpoint);
  }

  /** A failing drive reads differently each time, and a second pass would strain it further. */
  private static boolean needs(Comparison comparison, boolean isResumed, DamagedRanges damage) {
    return switch (comparison) {
      case ON_REQUEST -> false;
      case IF_RESUMED -> isResumed;
      case ALWAYS -> isResumed || damage.ranges().isEmpty();
    };
  }

  private static void forget(@Nullable Checkpoint checkpoint) throws IOException {
    if (checkpoint != null) {
      checkpoint.delete();
    }
  }

  /** Reads the whole of an endpoint. */
  static Source source(CopyJob job, CopyEndpoint from) {
    return new EndpointSource(from, from.rangesFrom(0), job.damage());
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
