package io.sandrift.server.monitoring.clock;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.BootClock;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.clock.ClockComparison.Answer;
import io.sandrift.server.monitoring.clock.ClockComparison.Saved;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.file.BootId;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically asks the other servers for their time, passes the answers to a {@link
 * ClockComparison}, and saves its state to a file. Runs on the thread {@code clocks}.
 */
public final class ClockWatch implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ClockWatch.class);
  private static final Topic<Answer, Answer> TIME =
      Topic.json("clock.time", Answer.class, Answer.class);
  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SAVE_EVERY = Duration.ofMinutes(10);

  private final ServerId self;
  private final Membership membership;
  private final PeerRpc rpc;
  private final Path file;
  private final ClockComparison comparison;
  private final Worker thread = new Worker("clocks");
  private @Nullable Saved saved;

  /**
   * @param memory how long a clock that can't be read any more still counts
   */
  public ClockWatch(
      ServerId self,
      Membership membership,
      PeerRpc rpc,
      Path file,
      InstantSource clock,
      Duration memory) {
    this.self = self;
    this.membership = membership;
    this.rpc = rpc;
    this.file = file;
    this.comparison =
        new ClockComparison(
            self.value(), BootId.current(), clock, BootClock.SYSTEM::uptimeMillis, memory);
  }

  /** Until the first comparison after {@link #start}, it lets nothing expire. */
  public ClockComparison comparison() {
    return comparison;
  }

  public void start() {
    try {
      if (Files.exists(file)) {
        Saved last = Json.read(Files.readAllBytes(file), Saved.class);
        if (last.format() == Saved.FORMAT) {
          comparison.resume(last);
        }
      }
    } catch (IOException | RuntimeException e) {
      log.warn("{} can't be read, so a jump of the clock may go unnoticed: {}", file, e.toString());
    }
    rpc.serve(TIME, (from, theirs) -> CompletableFuture.completedFuture(comparison.answer()));
    thread.execute(this::compareOnce);
    thread
        .whileNeeded(() -> comparison.isCompared() ? PAUSE : FIRST_PAUSE, this::compareOnce)
        .wake();
  }

  private boolean compareOnce() {
    List<ServerId> others =
        membership.members().stream().map(Member::id).filter(id -> !id.equals(self)).toList();
    long asked = BootClock.SYSTEM.uptimeMillis();
    Map<String, Answer> answers = new HashMap<>();
    rpc.askAll(others, TIME, comparison.answer(), REPLY_TIMEOUT)
        .join()
        .forEach((server, answer) -> answers.put(server.value(), answer));
    // After a pause of this process, nobody knows when the answers were given.
    if (BootClock.SYSTEM.uptimeMillis() - asked < PAUSE.toMillis()) {
      comparison.compare(others.size(), answers, asked);
    }
    save(comparison.saved());
    return true;
  }

  private void save(Saved now) {
    if (thread.isClosed()
        || (saved != null
            && now.uptime() - saved.uptime() < SAVE_EVERY.toMillis()
            && now.former().equals(saved.former())
            && now.others().size() == saved.others().size())) {
      return;
    }
    try {
      DurableFiles.replace(file, Json.bytes(now));
      saved = now;
    } catch (IOException e) {
      log.debug("{} is saved later: {}", file, e.toString());
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
