package io.sandrift.server.drives;

import static io.sandrift.server.drives.ExpectedData.SECTOR;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.drives.ExpectedData.Excuse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.framework.api.CuratorClosedException;

/**
 * A simulated host that sends commands as the SCSI layer does, and checks each answer. For one
 * thread.
 */
final class Host {
  static final int UNIT = 256 << 10;
  static final int SIZE = 8 * UNIT;
  static final int SECTORS = SIZE / SECTOR;
  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(2);

  /** What a command does. */
  enum Kind {
    READ,
    WRITE,
    UNMAP,
    COMPARE_AND_WRITE
  }

  record Command(Kind kind, int first, int sectors, boolean isDurable) {
    boolean overlaps(Command other) {
      return first < other.first + other.sectors && other.first < first + sectors;
    }
  }

  private final ScenarioLog story;
  private final Supplier<Excuse> excuse;
  ExpectedData expected = new ExpectedData(SECTORS);

  /** Where the commands of one run are sent from. */
  Executor sender = Runnable::run;

  private int writes;
  private StripedDevice session;
  private BooleanSupplier hasEnded;

  Host(ScenarioLog story, Supplier<Excuse> excuse) {
    this.story = story;
    this.excuse = excuse;
  }

  /**
   * @param hasEnded whether the session's process has ended
   */
  void use(StripedDevice session, BooleanSupplier hasEnded) {
    this.session = session;
    this.hasEnded = hasEnded;
  }

  /** Sends commands that don't overlap, all at once. */
  void run(List<Command> commands) {
    CompletableFuture.supplyAsync(() -> commands.stream().map(this::send).toList(), sender)
        .join()
        .forEach(Runnable::run);
  }

  /** Returns the task that waits for the answer, and judges it. */
  private Runnable send(Command command) {
    StripedDevice device = session.checkingFlushes();
    long offset = (long) command.first * SECTOR;
    int length = command.sectors * SECTOR;
    int write = command.kind == Kind.READ || command.kind == Kind.UNMAP ? 0 : ++writes;
    byte[] bytes = ExpectedData.bytesOf(write, command.first, command.sectors);
    Set<Integer> before = expected.possible(command.first);

    CompletableFuture<IoStatus> answer = new CompletableFuture<>();
    IoCompletion done = answering(answer);
    IoCompletion flush =
        status -> {
          if (status == IoStatus.OK && command.isDurable) {
            device.flush(offset, length, done);
          } else {
            done.done(status);
          }
        };
    ByteBuf data = Unpooled.wrappedBuffer(bytes);
    try {
      switch (command.kind) {
        case READ -> device.read(offset, data, 0, length, done);
        case UNMAP -> device.zero(offset, length, flush);
        case WRITE -> {
          if (command.isDurable) {
            device.writeDurably(offset, data, 0, length, done);
          } else {
            device.write(offset, data, 0, length, done);
          }
        }
        case COMPARE_AND_WRITE -> {
          byte[] both = new byte[2 * SECTOR];
          byte[] old = ExpectedData.bytesOf(Collections.max(before), command.first, 1);
          ByteBuf source = Unpooled.wrappedBuffer(both).setBytes(0, old).setBytes(SECTOR, bytes);
          device.compareAndWrite(offset, source, 0, SECTOR, (same, status) -> flush.done(status));
        }
      }
    } catch (CuratorClosedException e) {
      // A real process that has ended takes no command, so this one stays unanswered.
      if (!hasEnded.getAsBoolean()) {
        throw e;
      }
    }

    return () -> {
      IoStatus status = await(answer);
      story.tell("%s %d: %s", command, write, status);
      if (status == IoStatus.WRITES_LOST) {
        expected.lossReported();
      }
      if (command.kind == Kind.READ) {
        if (status == IoStatus.OK) {
          expected.check("a read", bytes, command.first, excuse);
        }
      } else if (status == IoStatus.OK) {
        expected.acknowledged(write, command.first, command.sectors, command.isDurable);
      } else if (status != IoStatus.MISCOMPARE) {
        expected.failed(write, command.first, command.sectors);
      } else if (before.size() == 1 && excuse.get() == Excuse.NONE) {
        throw new AssertionError("sector " + command.first + " lacks write " + before);
      }
    };
  }

  boolean flush() {
    IoStatus status = call(session::flush);
    story.tell("flush: %s", status);
    if (status == IoStatus.OK) {
      expected.flushed();
    } else if (status == IoStatus.WRITES_LOST || status == IoStatus.MEDIUM_ERROR) {
      expected.lossReported();
    }
    return status == IoStatus.OK;
  }

  /** Reads and checks a whole volume or snapshot. Returns how many blocks can't be read. */
  int unreadableBlocks(String what, StripedDevice device, ExpectedData data) {
    int blocks = 0;
    for (int unit = 0; unit < SIZE; unit += UNIT) {
      IoStatus status = read(what, device, data, unit, UNIT);
      for (int at = unit; status != IoStatus.OK && at < unit + UNIT; at += DriveFile.PAGE) {
        IoStatus its =
            status == IoStatus.MEDIUM_ERROR ? read(what, device, data, at, DriveFile.PAGE) : status;
        if (its != IoStatus.OK && its != IoStatus.MEDIUM_ERROR) {
          return SIZE / DriveFile.PAGE;
        }
        blocks += its == IoStatus.OK ? 0 : 1;
      }
    }
    return blocks;
  }

  int unreadableBlocks() {
    return unreadableBlocks("the volume", session, expected);
  }

  private IoStatus read(String what, StripedDevice device, ExpectedData data, int at, int length) {
    byte[] bytes = new byte[length];
    IoStatus status = call(done -> device.read(at, Unpooled.wrappedBuffer(bytes), 0, length, done));
    if (status == IoStatus.OK) {
      data.check(what, bytes, at / SECTOR, excuse);
    } else {
      story.tell("sector %d of %s, %d bytes: %s", at / SECTOR, what, length, status);
    }
    return status;
  }

  private IoStatus call(Consumer<IoCompletion> request) {
    CompletableFuture<IoStatus> answer = new CompletableFuture<>();
    request.accept(answering(answer));
    return await(answer);
  }

  /** No answer leaves a process that has ended. */
  private IoCompletion answering(CompletableFuture<IoStatus> answer) {
    BooleanSupplier asked = hasEnded;
    return status -> answer.complete(asked.getAsBoolean() ? IoStatus.CUT_OFF : status);
  }

  private IoStatus await(CompletableFuture<IoStatus> answer) {
    long deadline = System.nanoTime() + COMMAND_LIMIT.toNanos();
    while (!answer.isDone() && !hasEnded.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("a command has no answer after " + COMMAND_LIMIT);
      }
      answer.copy().completeOnTimeout(null, 50, TimeUnit.MILLISECONDS).join();
    }
    return answer.getNow(IoStatus.CUT_OFF);
  }
}
