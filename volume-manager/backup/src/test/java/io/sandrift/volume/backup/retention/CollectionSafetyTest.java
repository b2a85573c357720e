package io.sandrift.volume.backup.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeded;
import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.CountingSupervisor;
import io.sandrift.volume.backup.MemoryPieces;
import io.sandrift.volume.backup.MemoryStore;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.Upload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;

/**
 * Runs backups, deletions and collections as threads, of which a seeded scheduler lets one at a
 * time make one request. It pauses them for long, kills them, and gives their jobs to others.
 */
class CollectionSafetyTest {

  private static final int BACKUPS = 100;

  @Seeded(12)
  void collectionDeletesAllGarbageAndNothingThatABackupNeeds(long seed) {
    new World(seed).run();
  }

  private static final class Killed extends Error {}

  /** A backup job. Only the leader of its latest epoch may save it. */
  private static final class Job {
    BackupName name;
    int epoch;
    boolean hasEnded;
    final MemoryPieces snapshot = new MemoryPieces();
  }

  private static final class Actor {
    final Semaphore turn = new Semaphore(0);
    long pausedUntil;
    boolean isKilled;
    boolean isDone;
    boolean isAboutToChange;
  }

  private static final class World implements TargetLedger.Store {

    private final Random random;
    private final Semaphore yielded = new Semaphore(0);
    private final List<Actor> actors = new ArrayList<>();
    private final List<Job> running = new ArrayList<>();
    private final Map<BackupName, Job> jobs = new HashMap<>();
    private final Map<byte[], Set<String>> needs = new IdentityHashMap<>();
    private final ThreadLocal<Actor> current = new ThreadLocal<>();
    private final MemoryStore store =
        new MemoryStore() {
          @Override
          protected void beforeRequest(boolean isChange) {
            yieldTurn(isChange);
          }
        };
    private final Repository repository = Repository.create(store, "", Repository.Retry.NEVER);
    private TargetLedger ledger = TargetLedger.EMPTY;
    private long step;
    private Throwable failure;

    World(long seed) {
      random = new Random(seed);
      repository.claim("cluster");
    }

    void run() {
      try {
        while (jobs.size() < BACKUPS) {
          disturb();
          advance();
        }
        while (!actors.isEmpty()) {
          advance();
        }
      } finally {
        actors.forEach(
            actor -> {
              actor.isKilled = true;
              actor.turn.release();
            });
      }
      List.copyOf(running).forEach(this::cancel);
      ledger = ledger.release(job -> true);
      collect();
      Set<String> needed = requireAllWhole();
      assertThat(store.objects.keySet().stream().filter(name -> name.startsWith("data/")))
          .containsExactlyInAnyOrderElementsOf(needed);
    }

    private void disturb() {
      int dice = random.nextInt(400);
      if (dice < 12 && running.size() < 3) {
        begin();
      } else if (dice >= 20 && dice < 32) {
        List<BackupName> all = live();
        if (all.size() > 1) {
          ledger = ledger.delete(List.of(any(all)));
        }
      } else if (dice >= 40 && dice < 43) {
        spawn(this::collect);
      } else if (dice == 50 && !actors.isEmpty()) {
        any(actors).isKilled = true;
      } else if (dice >= 60 && dice < 64 && !running.isEmpty()) {
        lead(any(running));
      } else if (dice == 70 && !running.isEmpty()) {
        cancel(any(running));
      }
    }

    private <T> T any(List<T> items) {
      return items.get(random.nextInt(items.size()));
    }

    private List<BackupName> live() {
      return repository.contents().backups().stream()
          .filter(name -> !ledger.deleted().contains(name))
          .toList();
    }

    private void begin() {
      Job job = new Job();
      job.name =
          new BackupName(
              new UUID(0, random.nextInt(2)).toString(),
              "20260101-000000-%08x".formatted(random.nextInt()));
      // Few contents, so that backups often want a piece that has just become garbage.
      for (long piece : List.of(0L, 1L, 600L)) {
        job.snapshot.write(piece, new byte[] {(byte) random.nextInt(5)});
      }
      jobs.put(job.name, job);
      running.add(job);
      lead(job);
    }

    private void lead(Job job) {
      int epoch = ++job.epoch;
      Runnable save =
          () -> {
            yieldTurn(false);
            if (job.epoch != epoch || job.hasEnded) {
              throw new Killed();
            }
          };
      spawn(
          () -> {
            List<BackupName> bases =
                repository.contents().backups().stream()
                    .filter(name -> !name.equals(job.name))
                    .toList();
            BackupRegistration registration;
            try {
              registration =
                  BackupRegistration.register(
                      repository,
                      this,
                      job.name.id(),
                      job.name,
                      bases.isEmpty() ? null : any(bases),
                      this::now);
            } catch (BackupEndedException deleted) {
              assertThat(job.hasEnded).as("only a former leader is refused").isTrue();
              return;
            }
            save.run();
            ObjectId top =
                registration
                    .upload(PieceRanges.NONE, job.snapshot, new CountingSupervisor())
                    .run(
                        new Upload.Position(null, 0),
                        job.snapshot.allocated(),
                        Runnable::run,
                        position -> {});
            try {
              registration.commit(
                  new BackupRoot(
                      job.name,
                      "db",
                      "",
                      0,
                      0,
                      step,
                      false,
                      1L << 30,
                      Json.MAPPER.createObjectNode(),
                      BackupRoot.Access.CLOSED,
                      top,
                      null));
            } catch (BackupEndedException ended) {
              return;
            }
            save.run();
            end(job);
          });
    }

    private void cancel(Job job) {
      ledger = ledger.abandon(job.name, true);
      end(job);
    }

    private void end(Job job) {
      job.hasEnded = true;
      running.remove(job);
      ledger = ledger.release(job.name.id()::equals);
    }

    private void collect() {
      try {
        new GarbageCollection(
                repository, this, "cluster", Runnable::run, random.nextInt(8) == 0 ? 20 : 1000)
            .run(now(), null);
      } catch (GarbageCollection.OvertakenException e) {
        // A later collection does the work.
      } catch (TargetException e) {
        if (!e.isTransient()) {
          throw e;
        }
      }
    }

    private Instant now() {
      return Instant.ofEpochMilli(1 + step);
    }

    private void spawn(Runnable work) {
      Actor actor = new Actor();
      actors.add(actor);
      new Thread(
              () -> {
                current.set(actor);
                actor.turn.acquireUninterruptibly();
                try {
                  work.run();
                } catch (Throwable e) {
                  if (!(e instanceof Killed || e.getCause() instanceof Killed)) {
                    failure = e;
                  }
                }
                actor.isDone = true;
                yielded.release();
              })
          .start();
    }

    private void yieldTurn(boolean isChange) {
      Actor actor = current.get();
      if (actor != null) {
        if (!actor.isKilled) {
          actor.isAboutToChange = isChange;
          yielded.release();
          actor.turn.acquireUninterruptibly();
        }
        if (actor.isKilled) {
          throw new Killed();
        }
      }
    }

    private void advance() {
      step++;
      List<Actor> awake = actors.stream().filter(actor -> actor.pausedUntil <= step).toList();
      if (awake.isEmpty()) {
        return;
      }
      Actor actor = any(awake);
      if (random.nextInt(actor.isAboutToChange ? 40 : 150) == 0) {
        actor.pausedUntil = step + random.nextInt(2000);
        return;
      }
      boolean changes = actor.isAboutToChange;
      actor.turn.release();
      yielded.acquireUninterruptibly();
      actors.removeIf(each -> each.isDone);
      if (failure != null) {
        throw new AssertionError("at step " + step, failure);
      }
      if (changes) {
        requireAllWhole();
      }
    }

    /** Checks that each backup that isn't deleted has all its objects, and returns those. */
    private Set<String> requireAllWhole() {
      Set<String> all = new HashSet<>();
      for (BackupName name : live()) {
        all.addAll(
            needs.computeIfAbsent(store.objects.get(name.root()), stored -> objectsOf(name)));
      }
      assertThat(all.stream().filter(name -> !store.objects.containsKey(name)))
          .as("lost at step %d", step)
          .isEmpty();
      return all;
    }

    private Set<String> objectsOf(BackupName backup) {
      Set<String> names = new HashSet<>();
      TreeWalk.differences(
          repository,
          repository.root(backup).orElseThrow().top(),
          null,
          0,
          new TreeWalk.Visitor() {
            @Override
            public void piece(long piece, ObjectId object) {
              assertThat(object.hash())
                  .isEqualTo(repository.hash(jobs.get(backup).snapshot.read(piece)));
              page(object);
            }

            @Override
            public void page(ObjectId object) {
              names.add(object.name());
            }
          });
      return names;
    }

    @Override
    public TargetLedger read() {
      yieldTurn(false);
      return ledger;
    }

    @Override
    public TargetLedger update(UnaryOperator<TargetLedger> change) {
      yieldTurn(true);
      ledger = change.apply(ledger);
      return ledger;
    }
  }
}
