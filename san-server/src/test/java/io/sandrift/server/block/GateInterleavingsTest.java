package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Races a request against the shutting of a gate, in every order. A gate that checked first and
 * counted afterwards could admit a request after reporting that none is in flight. That request's
 * write could land after a newer login's write, or in a partition that has moved.
 */
@Tag("S8")
@Timeout(120)
class GateInterleavingsTest {

  @Test
  void noRequestIsInsideANexusGateOnceItIsShutAndQuiet() throws Exception {
    assertThat(Interleavings.runAll(Shutting.class)).isGreaterThan(5);
  }

  @Test
  void noRequestIsInsideAPartitionThatIsLent() throws Exception {
    assertThat(Interleavings.runAll(Lending.class)).isGreaterThan(5);
  }

  @Test
  void newerLoginIsAnsweredOnceAndOnlyAfterOlderRequestsEnd() throws Exception {
    assertThat(Interleavings.runAll(LoggingIn.class)).isGreaterThan(5);
  }

  /** Tracks the requests inside a gate, and whether any are allowed. */
  private static final class Inside {

    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean isForbidden;

    void visit() {
      requests.incrementAndGet();
      assertThat(isForbidden).as("a request comes in behind the word that all is quiet").isFalse();
      Interleavings.step();
      assertThat(isForbidden).as("all is said to be quiet beside a request").isFalse();
      requests.decrementAndGet();
    }

    void forbid() {
      assertThat(requests).as("requests inside when all is said to be quiet").hasValue(0);
      isForbidden = true;
    }
  }

  static final class Shutting implements Interleavings.Race {

    private final NexusGate gate = new NexusGate("n", 1, 0, null, request -> {});
    private final Inside inside = new Inside();
    private final AtomicInteger quiet = new AtomicInteger();

    @Override
    public List<Runnable> sides() {
      return List.of(
          () -> {
            if (gate.enter()) {
              inside.visit();
              gate.leave();
            }
          },
          () ->
              gate.shut(
                  true,
                  () -> {
                    inside.forbid();
                    quiet.incrementAndGet();
                  }));
    }

    @Override
    public void check() {
      assertThat(quiet).as("times that it was said to be quiet").hasValue(1);
      assertThat(gate.enter()).isFalse();
    }
  }

  static final class Lending implements Interleavings.Race {

    private final PartitionGate gate = new PartitionGate(0);
    private final Inside inside = new Inside();

    Lending() {
      gate.openAsSoleOwner(1);
    }

    @Override
    public List<Runnable> sides() {
      return List.of(
          () -> {
            if (gate.enter(1)) {
              inside.visit();
              gate.leave();
            }
          },
          () -> {
            gate.shut(2, 1);
            if (gate.tryAcquire()) {
              inside.forbid();
            }
          });
    }

    @Override
    public void check() {
      assertThat(gate.isHeldExclusively() || gate.tryAcquire()).isTrue();
    }
  }

  static final class LoggingIn implements Interleavings.Race {

    private final NexusGates gates = new NexusGates(request -> {}, NoRecords::logins);
    private final Inside inside = new Inside();
    private final AtomicInteger answers = new AtomicInteger();
    private volatile NexusGate older;

    LoggingIn() {
      gates.open("n", 1, 0, null, gate -> older = gate);
    }

    @Override
    public List<Runnable> sides() {
      return List.of(
          () -> {
            if (older.enter()) {
              inside.visit();
              older.leave();
            }
          },
          () ->
              gates.open(
                  "n",
                  2,
                  0,
                  null,
                  gate -> {
                    inside.forbid();
                    assertThat(gate).isNotNull();
                    answers.incrementAndGet();
                  }));
    }

    @Override
    public void check() {
      assertThat(answers).hasValue(1);
    }
  }
}
