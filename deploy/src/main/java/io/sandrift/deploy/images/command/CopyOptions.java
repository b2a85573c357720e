package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.Checkpoint;
import io.sandrift.deploy.images.Copy;
import io.sandrift.deploy.images.DamagedRanges;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.RateConverter;
import io.sandrift.volume.cli.SizeConverter;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that {@code volume export} and {@code volume import} share. */
final class CopyOptions {

  @Option(
      names = "--verify",
      description = "Read what both sides have allocated again afterwards, and compare.")
  private boolean verify;

  @Option(
      names = "--skip-damaged",
      description =
          "Continue past ranges that can't be read or have a wrong checksum, and list them. Their data"
              + " are missing from the copy.")
  private boolean skipDamaged;

  @Option(
      names = "--restart",
      description = "Begin anew, whatever an earlier run has copied already.")
  private boolean restart;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      converter = RateConverter.class,
      description = "The most to copy each second (default: no limit).")
  private @Nullable ByteSize rate;

  @Option(
      names = "--checkpoint",
      paramLabel = "SIZE",
      defaultValue = "256MiB",
      converter = SizeConverter.class,
      description =
          "Flush and save the progress each time this much is copied (default ${DEFAULT-VALUE}).")
  private ByteSize checkpoint = new ByteSize(256 << 20);

  @Option(
      names = "--state-dir",
      paramLabel = "DIR",
      description = "Where to save the progress (default: sandrift in the user's state directory).")
  private @Nullable Path stateDirectory;

  boolean isVerify() {
    return verify;
  }

  DamagedRanges newDamage() {
    return skipDamaged ? DamagedRanges.skipped() : DamagedRanges.refused();
  }

  /** Whether this run resumes from an earlier run's progress. */
  boolean resumesFrom(Checkpoint earlier) {
    return !restart && earlier.done() > 0;
  }

  Copy newCopy(PrintWriter err) {
    return new Copy(rate == null ? 0 : rate.bytes(), err);
  }

  /** Returns the checkpoint for this source and destination; see {@link Checkpoint#of}. */
  Checkpoint checkpoint(String from, String to, long bytes) {
    return Checkpoint.of(stateDirectory, from, to, bytes, checkpoint.bytes());
  }
}
