package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows that the judge of {@link MirrorFaultsIT} refuses each kind of violation. */
class HostLogTest {
  private static final HostStep FIRST = HostStep.of(0, 0, 4, 1);
  private static final HostStep SECOND = HostStep.of(1, 0, 4, 2);
  private static final HostStep THIRD = HostStep.of(0, 2, 4, 3);

  private final HostLog log = new HostLog("east");

  @BeforeEach
  void writeTwiceInTheEast() {
    write("east", FIRST);
    write("east", SECOND);
  }

  @Test
  void aWriteWithoutTheOneBeforeItIsNoMoment() {
    log.split(log.acknowledgedBefore(Long.MIN_VALUE));

    assertThatThrownBy(() -> open("west", SECOND)).hasMessageContaining("is no moment");
  }

  @Test
  void aSwitchMustNotLoseAnAcknowledgedWrite() {
    assertThatThrownBy(() -> open("west", FIRST)).hasMessageContaining("writes are lost");
  }

  @Test
  void aWriteWithoutAnAnswerMayBeHalfDone() {
    log.begin("east", THIRD);

    assertThat(open("west", FIRST, SECOND, HostStep.of(0, 3, 2, 3))).isTrue();
  }

  @Test
  void aRestoreMustNotBeHalfDone() {
    log.begin("east", new BlockImage().wholeVolume(0));

    assertThatThrownBy(() -> open("west", HostStep.of(0, 0, 2, 1), SECOND))
        .hasMessageContaining("is no moment");
  }

  @Test
  void theFormerSiteMustNotAcknowledgeAWriteThatTheOtherLacks() {
    open("west", FIRST, SECOND);

    assertThatThrownBy(() -> write("east", THIRD)).hasMessageContaining("both sites");
  }

  @Test
  void aForcedPromotionMustNotOpenLessThanTheStatusSaid() {
    log.split(log.acknowledgedBefore(Long.MAX_VALUE));

    assertThatThrownBy(() -> open("west", FIRST)).hasMessageContaining("older than the status");
  }

  @Test
  void writesThatDivergedMustBeInASnapshot() {
    log.split(log.acknowledgedBefore(Long.MIN_VALUE));
    open("west", FIRST);
    log.rejoin("west");

    log.requirePreserved("east", List.of(imageOf(FIRST, SECOND)));
    assertThatThrownBy(() -> log.requirePreserved("east", List.of(imageOf(FIRST))))
        .hasMessageContaining("writes are destroyed");
  }

  @Test
  void aBlockWithAFlippedBitOrInAnotherVolumeIsGarbage() {
    ByteBuffer bytes = BlockImage.bytesOf(FIRST);
    BlockImage image = new BlockImage();

    image.decode(0, bytes.put(100, (byte) (bytes.get(100) ^ 1)));
    image.decode(1, bytes);

    assertThat(List.of(image.number(0, 0), image.number(0, 1), image.number(1, 1)))
        .containsExactly(BlockImage.GARBAGE, 1, BlockImage.GARBAGE);
  }

  private void write(String site, HostStep step) {
    log.begin(site, step);
    log.acknowledged(site);
  }

  private boolean open(String site, HostStep... steps) {
    return log.opened(site, imageOf(steps), System.nanoTime());
  }

  private static BlockImage imageOf(HostStep... steps) {
    BlockImage image = new BlockImage();
    Stream.of(steps).forEach(image::apply);
    return image;
  }
}
