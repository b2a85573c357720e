package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.Chunk;
import io.sandrift.deploy.images.Sink;
import io.sandrift.volume.cli.VolumeImports;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Marks a volume as incomplete, which keeps hosts out, from the first write of an import until its
 * end. It also updates the description of the volume's state that is printed if the import fails.
 */
final class ImportMark {

  private final CopyJob job;
  private final VolumeImports imports;

  /** What an earlier import that didn't end was reading; null if there was none. */
  private final @Nullable String earlierSource;

  /** The server's id of this run's mark. */
  private @Nullable String id;

  private boolean isDamaged;

  private ImportMark(CopyJob job, @Nullable String earlierSource) {
    this.job = job;
    this.imports = job.volume().imports();
    this.earlierSource = earlierSource;
  }

  /**
   * Looks for the mark of an earlier import. If there is one, asks the server to admit this run's
   * initiator anyway.
   */
  static ImportMark find(CopyJob job) {
    Optional<String> earlier = job.volume().imports().incomplete();
    if (earlier.isPresent()) {
      job.onFailureSay(
          "nothing was written, and volume '%s' is still incomplete from an earlier import"
              .formatted(job.volume().name()));
      job.volume().imports().admit(job.initiatorName());
    }
    return new ImportMark(job, earlier.orElse(null));
  }

  /** Has {@link #begin} mark the volume as damaged. */
  void markSourceDamaged() {
    isDamaged = true;
  }

  boolean wasIncomplete() {
    return earlierSource != null;
  }

  /**
   * Whether the import may resume: as far as is known, the volume is as an earlier run from this
   * source left it.
   */
  boolean mayResume(String source) {
    return VolumeImports.shortened(source).equals(earlierSource);
  }

  /**
   * To be called before the first write.
   *
   * @param advice what the user should do if the import fails from now on
   */
  void begin(String source, String advice) {
    if (id == null) {
      id = imports.begin(source, job.initiatorName(), isDamaged);
      onFailureAdvise(advice);
    }
  }

  /** A sink that calls {@link #begin} when there is something to write. */
  Sink beginAtFirstChunk(String source, String advice, Sink sink) {
    return new Sink() {
      @Override
      public void put(Chunk chunk) throws IOException {
        begin(source, advice);
        sink.put(chunk);
      }

      @Override
      public void settle() throws IOException {
        // An increment without changes ends an earlier mark too.
        begin(source, advice);
        sink.settle();
      }
    };
  }

  void onFailureAdvise(String advice) {
    job.onFailureSay(
        "volume '%s' is restored in part, and closed to hosts; %s"
            .formatted(job.volume().name(), advice));
  }

  /** To be called when all is written and durable. */
  void end() {
    String own = id;
    if (own != null) {
      job.onFailureSay(
          "all is written, but the volume may still be closed to hosts; see 'sandrift volume show %s'"
              .formatted(job.volume().name()));
      imports.end(own);
    }
    job.onFailureSay("the volume is restored");
  }
}
