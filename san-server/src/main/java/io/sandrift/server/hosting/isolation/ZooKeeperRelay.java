package io.sandrift.server.hosting.isolation;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Carries the words of {@link SplitWatch} between two servers that have no third. Each writes its
 * last question and its last answer into a znode, which the other watches. An answer names its
 * question, so an old znode is no sign of life. Safe for all threads; never blocks.
 */
public final class ZooKeeperRelay implements SplitWatch.Relay, AutoCloseable {

  private static final int FORMAT = 1;

  /**
   * Time for another question, if ZooKeeper took so long that nobody awaits the answer any more.
   */
  private static final Duration AFTER_LATE_WRITE = Duration.ofSeconds(5);

  /** Questions are numbered by chance, so that those of two processes differ. */
  private record Note(
      long asked,
      SplitWatch.@Nullable Word question,
      long answered,
      SplitRule.@Nullable Standing answer) {}

  private final ServerId self;
  private final ZnodeTable<Note> table;
  private final Worker thread = new Worker("isolation-zk");
  private final Map<Long, CompletableFuture<SplitRule.Standing>> waiting =
      new ConcurrentHashMap<>();
  private final AtomicReference<Note> own = new AtomicReference<>(new Note(0, null, 0, null));
  private final AtomicBoolean isWriteDue = new AtomicBoolean();
  private volatile Runnable onSent = () -> {};

  public ZooKeeperRelay(ServerId self, CuratorFramework zookeeper) {
    this.self = self;
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.SPLITS.path(),
            new ZnodeTable.Format<>(
                note -> Json.stored(FORMAT, note),
                znode -> Json.readStored(znode.getData(), FORMAT, Note.class),
                IllegalStateException::new));
  }

  @Override
  public void serve(PeerRpc.Handler<SplitWatch.Word, SplitRule.Standing> handler) {
    table.onChange(
        server ->
            table.cached(server).ifPresent(note -> read(new ServerId(server), note, handler)));
    table.start();
  }

  @Override
  public CompletableFuture<SplitRule.Standing> ask(
      SplitWatch.Word word, Duration limit, Runnable onSent) {
    long number = ThreadLocalRandom.current().nextLong();
    CompletableFuture<SplitRule.Standing> answer = new CompletableFuture<>();
    waiting.put(number, answer);
    this.onSent = onSent;
    write(last -> new Note(number, word, last.answered(), last.answer()));
    return answer
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete(
            (standing, failure) -> {
              waiting.remove(number);
              if (waiting.isEmpty()) {
                write(
                    last ->
                        last.asked() == number
                            ? new Note(0, null, last.answered(), last.answer())
                            : last);
              }
            });
  }

  private void read(
      ServerId from, Note note, PeerRpc.Handler<SplitWatch.Word, SplitRule.Standing> handler) {
    CompletableFuture<SplitRule.Standing> asked = waiting.get(note.answered());
    if (asked != null && note.answer() != null) {
      asked.complete(note.answer());
    }
    SplitWatch.Word question = note.question();
    if (question != null
        && question.server().equals(self.value())
        && note.asked() != Objects.requireNonNull(own.get()).answered()) {
      handler
          .answer(from, question)
          .thenAccept(
              answer ->
                  write(last -> new Note(last.asked(), last.question(), note.asked(), answer)));
    }
  }

  /** A write that fails is a lost message: the next round asks again. */
  private void write(UnaryOperator<Note> change) {
    own.updateAndGet(change);
    if (!isWriteDue.getAndSet(true)) {
      thread.submit(
          () -> {
            isWriteDue.set(false);
            Note note = Objects.requireNonNull(own.get());
            table.put(self.value(), note);
            if (waiting.containsKey(note.asked())) {
              onSent.run();
            } else if (note.question() != null) {
              thread.after(AFTER_LATE_WRITE, onSent);
            }
          });
    }
  }

  @Override
  public void close() {
    thread.close();
    table.close();
  }
}
