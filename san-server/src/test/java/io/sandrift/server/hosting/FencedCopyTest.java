package io.sandrift.server.hosting;

import static io.sandrift.server.hosting.MemoryVolume.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FencedCopyTest {
  private static final int BLOCK = 4096;
  private static final int COPIED = 1;
  private static final int OF_A_HOST = 2;

  private final MemoryVolume volume = new MemoryVolume();
  private final List<String> steps = new ArrayList<>();
  private final List<Integer> saved = new ArrayList<>();
  private Writer claimant;
  private int newestLogin;

  /**
   * Copies two blocks, with a checkpoint between them. As at a primary, a login fences the others.
   */
  private final class Writer implements FencedCopy.Claim<Integer> {
    private int taken;
    private int pauseBefore = -1;
    private Runnable meanwhile = () -> {};

    void run() {
      claimant = this;
      new FencedCopy<>(this::login, this)
          .run(
              (to, checkpoint) -> {
                to.write(0, filled(BLOCK, COPIED), BLOCK);
                checkpoint.accept(1);
                to.write(BLOCK, filled(BLOCK, COPIED), BLOCK);
                return 2;
              });
    }

    private VolumeIo login() {
      step("login");
      int login = ++newestLogin;
      return volume.login(
          request -> {
            step(request.operation().toString());
            if (login == newestLogin) {
              volume.replica.submit(request);
            } else {
              request.end(IoStatus.FENCED);
            }
          },
          () -> steps.add("logout"));
    }

    @Override
    public void confirm() {
      step("confirm");
      requireClaim();
    }

    @Override
    public void save(Integer position) {
      step("save");
      requireClaim();
      saved.add(position);
    }

    private void requireClaim() {
      if (claimant != this) {
        throw new UnavailableException("the claim is lost");
      }
    }

    private void step(String name) {
      if (taken++ == pauseBefore) {
        meanwhile.run();
      }
      steps.add(name);
    }
  }

  @Test
  void aWriterLogsInBeforeItConfirmsAndFlushesBeforeItSaves() {
    new Writer().run();

    assertThat(steps)
        .containsExactly(
            "login", "confirm", "WRITE", "FLUSH", "save", "WRITE", "FLUSH", "save", "logout");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void aWriterThatPausesAtAnyStepLeavesTheCompletedVolumeAlone(int step) {
    Writer paused = new Writer();
    paused.pauseBefore = step;
    paused.meanwhile =
        () -> {
          new Writer().run();
          saved.clear();
          volume.login().write(0, filled(2 * BLOCK, OF_A_HOST), 2 * BLOCK);
        };

    assertThatThrownBy(paused::run).isInstanceOf(UnavailableException.class);

    assertThat(volume.read(0, 2 * BLOCK)).containsOnly(OF_A_HOST);
    assertThat(saved).isEmpty();
    assertThat(steps).last().isEqualTo("logout");
  }

  @Test
  void aPositionIsNotSavedIfItsFlushFails() {
    Writer writer = new Writer();
    writer.pauseBefore = 6;
    writer.meanwhile = () -> volume.replica.failWith(IoStatus.WRITES_LOST);

    assertThatThrownBy(writer::run).isInstanceOf(UnavailableException.class);

    assertThat(saved).containsExactly(1);
  }
}
