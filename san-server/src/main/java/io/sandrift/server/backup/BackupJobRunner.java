package io.sandrift.server.backup;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.WrongKeyException;
import io.sandrift.volume.backup.retention.BackupEndedException;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.RequestWindow;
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
 * Claims and runs this server's share of the cluster's backup jobs. A job whose leader is no longer
 * a member is claimed by another server, which resumes it from its checkpoint.
 *
 * <p>A waiting job doesn't count against the limit of running jobs. If it waits for a volume, it
 * backs off: its thread ends, and it is retried after the others. If it waits for its target, it
 * delays only the jobs of that target.
 */
final class BackupJobRunner implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(BackupJobRunner.class);

  /** Each job holds up to 50 MiB of heap. */
  private static final int MAX_JOBS = 6;

  /** For one kind and target, so that an unreachable target doesn't hold up the others. */
  private static final int MAX_ALIKE = 2;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /** The limit for all jobs, including those that wait for their targets. */
  private static final int MAX_THREADS = 32;

  /** Since when a job has moved no data, and when it is tried again. */
  private record JobBackoff(long sinceNanos, long untilNanos) {}

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;
  private final Map<BackupJob.Kind, BackupJobTask> tasks;
  private final Worker claiming;
  private final Worker leading;
  private final Map<String, BackupJobControl> running = new ConcurrentHashMap<>();
  private final Map<String, JobBackoff> backoffs = new ConcurrentHashMap<>();
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();

  BackupJobRunner(
      BackupContext host,
      BackupTables tables,
      BackupTargets targets,
      Map<BackupJob.Kind, BackupJobTask> tasks) {
    this.claiming = new Worker("backup-claims");
    this.leading = new Worker("backup-jobs", MAX_THREADS);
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
    Set<String> alive = servers.stream().map(BackupJobRunner::process).collect(Collectors.toSet());
    String self = host.membership().find(host.self()).map(BackupJobRunner::process).orElse(null);
    List<BackupJob> jobs = tables.unfinished().toList();
    backoffs.keySet().retainAll(jobs.stream().map(BackupJob::id).collect(Collectors.toSet()));
    for (BackupJob job : inClaimOrder(jobs)) {
      String leader = alive.contains(job.leader()) ? job.leader() : chosen(job, servers);
      if (leader.equals(self) && !running.containsKey(job.id()) && hasCapacityFor(job)) {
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
  private List<BackupJob> inClaimOrder(List<BackupJob> jobs) {
    long now = System.nanoTime();
    Map<String, Long> left = new HashMap<>();
    backoffs.forEach((id, backOff) -> left.put(id, backOff.untilNanos() - now));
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

  private boolean hasCapacityFor(BackupJob job) {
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
    return running.size() < MAX_THREADS
        && (!job.failure().isEmpty() || (working < MAX_JOBS && alike < MAX_ALIKE));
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
              BackupJobControl control =
                  new BackupJobControl(
                      job, tables, host, leading::isClosed, readBytes::add, writtenBytes::add);
              running.put(job.id(), control);
              leading.execute(() -> lead(job, control));
            });
  }

  private void lead(BackupJob job, BackupJobControl control) {
    BackupJobTask task = Objects.requireNonNull(tasks.get(job.order().kind()));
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
    } catch (BackupJobControl.LeadLostException e) {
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
  private @Nullable String work(BackupJobControl control, BackupJobTask task) {
    try (Worker threads = new Worker("backup-pieces", RequestWindow.MAX_TASKS)) {
      BackupTarget target = targets.get(control.job().order().target());
      task.run(
          control,
          target,
          targets.open(target, control.retrying(targets.calls(target.location()))),
          threads);
      return "";
    } catch (CatalogException | RetryJobException e) {
      return backOff(control, e) ? null : String.valueOf(e.getMessage());
    } catch (BackupJobControl.LeadLostException e) {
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
  private boolean backOff(BackupJobControl control, RuntimeException cause) {
    long now = System.nanoTime();
    JobBackoff last = backoffs.get(control.job().id());
    long since = last == null || control.hasWorked() ? now : last.sinceNanos();
    long pause = Math.min(MAX_BACKOFF.toNanos(), RETRY_PAUSE.toNanos() + (now - since) / 8);
    backoffs.put(control.job().id(), new JobBackoff(since, now + pause));
    control.reportWaiting(cause);
    return now - since <= BackupJobControl.TIMEOUT.toNanos();
  }

  /** Waits briefly, so that jobs log out of their volumes before these are closed. */
  @Override
  public void close() {
    claiming.close();
    leading.close();
    leading.awaitEnd(Duration.ofSeconds(2));
  }
}
