package io.sandrift.server.admin.backups;

import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.backup.BackupJob;
import io.sandrift.server.backup.Backups;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Presents backup, restore and verification jobs as entries of {@code /v1/operations}. */
public final class BackupOperations implements OperationSource {

  private final Backups backups;

  public BackupOperations(Backups backups) {
    this.backups = backups;
  }

  @Override
  public String kind() {
    return "backup";
  }

  @Override
  public Listing list() {
    return new Listing(
        backups.jobs().stream().map(BackupOperations::operation).toList(), List.of());
  }

  @Override
  public Listing find(String id) {
    // The copy in memory answers while ZooKeeper is unreachable, but may lack a job that has just
    // begun.
    Optional<BackupJob> job =
        backups.jobs().stream()
            .filter(each -> each.operation().equals(id))
            .findAny()
            .or(() -> backups.job(id));
    return new Listing(job.stream().map(BackupOperations::operation).toList(), List.of());
  }

  static OperationView operation(BackupJob job) {
    BackupJob.Order order = job.order();
    OperationView.BackupWork work =
        new OperationView.BackupWork(
            order.kind().name().toLowerCase(Locale.ROOT),
            job.leader().replaceFirst("@[0-9]+$", ""),
            job.progress().readBytes(),
            job.progress().writtenBytes(),
            job.parts().stream().map(BackupJob.Part::name).toList(),
            order.kind() == BackupJob.Kind.CREATE ? job.id() : null);
    return new Operation(
            job.operation(),
            order.target(),
            state(job),
            job.progress().share(),
            detail(job),
            order.by(),
            order.at(),
            job.ended(),
            Map.of("backups", "/v1/backup-targets/" + order.target() + "/backups"))
        .view()
        .with(work);
  }

  private static OperationState state(BackupJob job) {
    if (!job.hasEnded()) {
      return OperationState.RUNNING;
    }
    if (job.failure().isEmpty()) {
      return OperationState.DONE;
    }
    return job.failure().equals(BackupJob.CANCELLED)
        ? OperationState.CANCELLED
        : OperationState.FAILED;
  }

  private static String detail(BackupJob job) {
    String volumes = Words.listed(job.parts().stream().map(BackupJob.Part::name).toList());
    String target = job.order().target();
    String read = new ByteSize(job.progress().readBytes()) + " read";
    ByteSize written = new ByteSize(job.progress().writtenBytes());
    String subject =
        switch (job.order().kind()) {
          case CREATE ->
              "backup %s of %s to %s: %s, %s sent"
                  .formatted(job.id(), volumes, target, read, written);
          case RESTORE ->
              "restore of %s from %s, backup %s: %s written"
                  .formatted(
                      volumes,
                      target,
                      Objects.requireNonNull(job.parts().get(0).backup()).id(),
                      written);
          case FOLLOW ->
              "update of standby %s from %s: %s written".formatted(volumes, target, written);
          case VERIFY ->
              "verification of %s at %s: %s"
                  .formatted(volumes.isEmpty() ? "all backups" : volumes, target, read);
          case COLLECT -> "collection at " + target;
        };
    String note = job.failure().isEmpty() ? job.progress().note() : job.failure();
    if (note.isEmpty() && !job.hasEnded()) {
      note = job.leader().isEmpty() ? "queued" : Math.round(100 * job.progress().share()) + " %";
    }
    return note.isEmpty() ? subject : subject + "; " + note;
  }
}
