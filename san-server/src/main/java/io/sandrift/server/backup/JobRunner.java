package io.sandrift.server.backup;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.ServerRuntime;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.WrongKeyException;
import io.sandrift.volume.backup.retention.BackupEndedException;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.Window;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.lineage.LineageException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Claims and runs this server's share of the cluster's backup jobs. A job whose leader is no longer a member is claimed by another server, which resumes it from its checkpoint.
 *
 * <p>A waiting job doesn't count against the limit of running jobs. If it waits for a volume, it backs off: its thread ends, and it is retried after the others. If it waits for its target, it delays only the jobs of that target.
 */
final class JobRunner implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(JobRunner.class);

  /** Each job holds up to 50 MiB of heap. */
  private static final int MOST_JOBS = 6;

  /** For one kind and target, so that an unreachable target doesn't hold up the others. */
  private static final int MOST_ALIKE = 2;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST_REST = Duration.ofSeconds(30);

  /** The limit for all jobs, including those that wait for their targets. */
  private static final int MOST_THREADS = 32;

  /** Since when a job has moved no data, and when it is tried again. */
  private record Rest(long sinceNanos, long untilNanos) {}

  private final ServerRuntime runtime;
  private final BackupHost host;
  private final BackupTables tables;
  private final Targets targets;
  private final Map<BackupJob.Kind, JobTask> tasks;
  private final Worker claiming;
  private final Worker leading;
  private final Map<String, JobControl> running = new ConcurrentHashMap<>();
  private final Map<String, Rest> resting = new ConcurrentHashMap<>();
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();

  JobRunner(
      BackupHost host, BackupTables tables, Targets targets, Map<BackupJob.Kind, JobTask> tasks) {
    this.runtime = host.runtime();
    this.claiming = runtime.worker("backup-claims");
    this.leading = runtime.worker("backup-jobs", MOST_THREADS);
    this.host = host;
    this.tables = tables;
    this.targets = targets;
    this.tasks = tasks;
  }

  void start() {
    OnDemandTask rounds = claiming.whileNeeded(Duration.ofMillis(100), this::claimJobs);
    tables.jobs().onChange(id -> rounds.wake());
    rounds.wake();
  }

  long readBytes() {
    return readBytes.sum();
  }

  long writtenBytes() {
    return writtenBytes.sum();
  }

  private boolean claimJobs() {
    List<Member> servers = host.membership().members();
    Set<String> alive = servers.stream().map(JobRunner::process).collect(Collectors.toSet());
    String self = host.membership().find(host.self()).map(JobRunner::process).orElse(null);
    List<BackupJob> jobs = tables.unfinished().toList();
    resting.keySet().retainAll(jobs.stream().map(BackupJob::id).collect(Collectors.toSet()));
    for (BackupJob job : inTurn(jobs)) {
      String leader = alive.contains(job.leader()) ? job.leader() : chosen(job, servers);
      if (leader.equals(self) && !running.containsKey(job.id()) && hasRoomFor(job)) {
        try {
          claim(job, leader);
        } catch (CatalogException e) {
          log.debug("Backup jobs wait for ZooKeeper: {}", e.getMessage());
          break;
        }
      }
    }
    return !jobs.isEmpty();
  }

  /** Returns the jobs that aren't backing off, and then those whose backoff ended longest ago. */
  private List<BackupJob> inTurn(List<BackupJob> jobs) {
    long now = runtime.nanoTime();
    Map<String, Long> left = new HashMap<>();
    resting.forEach((id, rest) -> left.put(id, rest.untilNanos() - now));
    return jobs.stream()
        .filter(job -> !job.failure().isEmpty() || left.getOrDefault(job.id(), 0L) <= 0)
        .sorted(Comparator.comparing(job -> left.getOrDefault(job.id(), Long.MIN_VALUE)))
        .toList();
  }

  private static String process(Member member) {
    return member.id() + "@" + member.started().getEpochSecond();
  }

  private static String chosen(BackupJob job, List<Member> servers) {
    return servers.isEmpty()
        ? ""
        : process(servers.get(Math.floorMod(job.id().hashCode(), servers.size())));
  }

  private boolean hasRoomFor(BackupJob job) {
    // Two collections of one target would keep overtaking each other.
    if (job.order().kind() == BackupJob.Kind.COLLECT
        && tables
            .unfinished(BackupJob.Kind.COLLECT, job.order().target())
            .anyMatch(other -> other.id().compareTo(job.id()) < 0)) {
      return false;
    }
    long alike =
        running.values().stream()
            .map(control -> control.job().order())
            .filter(
                other ->
                    other.kind() == job.order().kind()
                        && other.target().equals(job.order().target()))
            .count();
    long working =
        running.values().stream().filter(control -> !control.isWaitingForTarget()).count();
    return running.size() < MOST_THREADS
        && (!job.failure().isEmpty() || (working < MOST_JOBS && alike < MOST_ALIKE));
  }

  private void claim(BackupJob seen, String self) {
    tables
        .jobs()
        .update(
            seen.id(),
            stored ->
                stored.map(
                    job -> job.epoch() == seen.epoch() && !job.hasEnded() ? job.ledBy(self) : job))
        .filter(job -> job.leader().equals(self) && !job.hasEnded())
        .ifPresent(
            job -> {
              JobControl control =
                  new JobControl(
                      job, tables, host, leading::isClosed, readBytes::add, writtenBytes::add);
              running.put(job.id(), control);
              leading.execute(() -> lead(job, control));
            });
  }

  private void lead(BackupJob job, JobControl control) {
    JobTask task = Objects.requireNonNull(tasks.get(job.order().kind()));
    try {
      String failure = job.failure().isEmpty() ? work(control, task) : job.failure();
      if (failure == null) {
        return;
      }
      // The outcome is saved first, so that only the rightful leader cleans up after a failure.
      BackupJob outcome =
          control.save(
              failure.isEmpty() ? control.job().progress().note() : "",
              own -> failure.isEmpty() ? own : own.failing(failure));
      tables
          .targets()
          .read(job.order().target())
          .ifPresent(
              target -> {
                task.finish(outcome, target);
                if (target.writable()) {
                  tables.ledger(target).update(ledger -> ledger.release(job.id()::equals));
                }
              });
      control.save(outcome.progress().note(), own -> own.endedAt(host.clock().instant()));
      log.atLevel(outcome.failure().isEmpty() ? Level.INFO : Level.WARN)
          .log(
              "Backup job {} ({}) has ended: {}{}",
              job.id(),
              job.order().kind(),
              outcome.failure(),
              outcome.progress().note());
    } catch (JobControl.LeadLostException e) {
      log.info("Backup job {} is left to another server", job.id());
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Finishing a backup job", e);
      log.warn("Backup job {} is finished later: {}", job.id(), e.toString());
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
    } finally {
      running.remove(job.id());
    }
  }

  /** Returns why the job has failed; empty if it is done, and null if it backs off. */
  private @Nullable String work(JobControl control, JobTask task) {
    try (Worker threads = runtime.worker("backup-pieces", Window.TASKS)) {
      BackupTarget target = targets.get(control.job().order().target());
      task.run(
          control,
          target,
          targets.open(target, control.patiently(targets.calls(target.location()))),
          threads);
      return "";
    } catch (CatalogException | BeginAgainException e) {
      return rest(control, e) ? null : String.valueOf(e.getMessage());
    } catch (JobControl.LeadLostException e) {
      throw e;
    } catch (BackupException
        | BackupEndedException
        | TargetException
        | LineageException
        | WrongKeyException e) {
      return String.valueOf(e.getMessage());
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("A backup job", e);
      log.warn("Backup job {} has failed", control.job().id(), e);
      return e.toString();
    }
  }

  /** Returns false if nothing was moved for so long that further attempts are pointless. */
  private boolean rest(JobControl control, RuntimeException cause) {
    long now = runtime.nanoTime();
    Rest last = resting.get(control.job().id());
    long since = last == null || control.hasWorked() ? now : last.sinceNanos();
    long pause = Math.min(LONGEST_REST.toNanos(), RETRY_PAUSE.toNanos() + (now - since) / 8);
    resting.put(control.job().id(), new Rest(since, now + pause));
    control.tellWaiting(cause);
    return now - since <= JobControl.PATIENCE.toNanos();
  }

  /** Waits briefly, so that jobs log out of their volumes before these are closed. */
  @Override
  public void close() {
    claiming.close();
    leading.close();
    leading.awaitEnd(Duration.ofSeconds(2));
  }
}
