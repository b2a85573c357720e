package io.sandrift.deploy.images;

import io.sandrift.volume.catalog.ByteSize;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/**
 * Copies the contents of a volume from a {@link Source} to a {@link Sink}. It detects zeros,
 * applies the rate limit, and prints the progress.
 */
public final class Copy {

  /** The number of requests that each side keeps in flight. */
  public static final int DEPTH = 8;

  /** Stands for a total size that is not known in advance. */
  public static final long UNKNOWN = -1;

  private final long bytesPerSecond;
  private final PrintWriter err;

  /**
   * @param bytesPerSecond of what is read; 0 for no limit
   */
  public Copy(long bytesPerSecond, PrintWriter err) {
    this.bytesPerSecond = bytesPerSecond;
    this.err = err;
  }

  /** Copies all that the source has, which is {@code totalBytes} with its zeros. */
  public void run(Source source, Sink sink, long totalBytes) throws IOException {
    move(source, sink, totalBytes, null);
  }

  /**
   * Copies from the checkpoint to the end, and updates the checkpoint periodically. The checkpoint
   * never passes a damaged range, so that the run which finishes the copy lists all such ranges.
   */
  public void resume(
      CopyEndpoint from, CopyEndpoint to, Checkpoint checkpoint, DamagedRanges damage)
      throws IOException {
    long begin = checkpoint.done();
    if (begin > 0) {
      err.println(
          new ByteSize(begin).exact() + " were copied by an earlier run; resuming from there.");
      err.flush();
    }
    move(
        new EndpointSource(from, from.rangesFrom(begin), damage),
        EndpointSink.replacing(to),
        from.sizeBytes() - begin,
        checkpoint);
    if (damage.ranges().isEmpty()) {
      checkpoint.write(from.sizeBytes());
    }
  }

  /** Compares what the source gives with what the endpoint has, zeros too. */
  public void verify(Source source, CopyEndpoint endpoint, long totalBytes) throws IOException {
    verify(source, new VerifyingSink(endpoint), totalBytes);
  }

  /** Reads a source again, into a sink that compares it with the first pass. */
  public void verify(Source source, Sink comparison, long totalBytes) throws IOException {
    scan(source, comparison, new Progress(err, "verified", totalBytes), bytesPerSecond);
  }

  /** Reads a source to its end, so that it runs its own integrity checks. */
  public void check(Source source, long totalBytes) throws IOException {
    scan(source, chunk -> {}, new Progress(err, "checked", totalBytes), 0);
  }

  private static void scan(Source source, Sink sink, Progress progress, long bytesPerSecond)
      throws IOException {
    CopyRateLimiter pace = new CopyRateLimiter(bytesPerSecond);
    long done = 0;
    long read = 0;
    for (Chunk chunk = source.next(); chunk != null; chunk = source.next()) {
      sink.put(chunk);
      done += chunk.length();
      read += chunk.dataBytes();
      progress.at(done);
      pace.at(read);
    }
    sink.settle();
    progress.end(done);
  }

  private void move(Source source, Sink sink, long totalBytes, @Nullable Checkpoint checkpoint)
      throws IOException {
    Progress progress = new Progress(err, "copied", totalBytes);
    CopyRateLimiter pace = new CopyRateLimiter(bytesPerSecond);
    long done = 0;
    long read = 0;
    long data = 0;
    long noted = 0;
    boolean isIntact = true;
    for (Chunk chunk = source.next(); chunk != null; chunk = source.next()) {
      for (Chunk run : chunk.splitAtZeros()) {
        sink.put(run);
        data += run.dataBytes();
      }
      done += chunk.length();
      read += chunk.dataBytes();
      isIntact &= !chunk.isLost();
      if (checkpoint != null && isIntact && read - noted >= checkpoint.stepBytes()) {
        sink.settle();
        checkpoint.write(chunk.end());
        noted = read;
      }
      progress.at(done);
      pace.at(read);
    }
    sink.settle();
    progress.end(done);
    err.println(
        new ByteSize(data) + " of them were data" + (data < done ? ", the rest zeros." : "."));
    err.flush();
  }
}
