package io.sandrift.volume.cli.mirroring;

import static io.sandrift.volume.cli.mirroring.ScriptedSite.SYNCED;
import static io.sandrift.volume.mirroring.MirrorRole.ACTIVE;
import static io.sandrift.volume.mirroring.MirrorRole.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorWatchTest {

  private static final String SHOP = "GET /v1/mirrors/shop";

  /** Each pause advances the clock this far, so that a timeout takes few polls. */
  private static final Duration STEP = Duration.ofSeconds(30);

  private final List<String> progress = new ArrayList<>();
  private Duration elapsed = Duration.ZERO;
  private ScriptedSite site;
  private MirrorWatch watch;

  @BeforeEach
  void start() throws IOException {
    site = new ScriptedSite();
    watch =
        new MirrorWatch(
            site.api(),
            "shop",
            progress::add,
            () -> elapsed.toNanos(),
            pause -> elapsed = elapsed.plus(STEP));
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @Test
  void aCopyThatProgressesHasNoTimeout() {
    for (int tenth = 0; tenth < 10; tenth++) {
      site.answer(SHOP, copying(tenth));
    }
    site.answer(SHOP, shop());

    watch.untilCopied();

    assertThat(progress).hasSize(10).contains("shop: copying, 50 % (5MiB so far)");
  }

  @Test
  void aCopyThatStandsStillTimesOut() {
    site.answer(SHOP, copying(1));

    assertThatThrownBy(watch::untilCopied).hasMessageContaining("no progress");
    assertThat(elapsed).isEqualTo(MirrorWatch.STALL_TIMEOUT);
  }

  @Test
  void aMirrorThatNeedsAnAdministratorFailsSoonerWithItsAdvice() {
    site.answer(SHOP, copying(0).put("state", "behind").put("advice", "the name is taken"));

    assertThatThrownBy(watch::untilCopied).hasMessageContaining("the name is taken");
    assertThat(elapsed).isEqualTo(MirrorWatch.TROUBLE_TIMEOUT);
  }

  @Test
  void anUnknownStateDoesNotCountAsHealthy() {
    site.answer(SHOP, copying(1).put("state", "paused"));

    assertThatThrownBy(watch::untilCopied).hasMessageContaining("no progress");
    assertThat(elapsed).isEqualTo(MirrorWatch.TROUBLE_TIMEOUT);
  }

  @Test
  void aRoundThatBeganBeforeTheCommandDoesNotEndASync() {
    site.answer("POST /v1/mirrors/shop/sync", shop());
    site.answer(SHOP, shop(), syncedAfter(20), syncedAfter(23));

    assertThat(watch.untilSynced().value().syncedAt()).isEqualTo(SYNCED.plusSeconds(23));
  }

  @Test
  void aSyncIsRequestedAgainAfterARoundThatBeganTooEarly() {
    site.answer("POST /v1/mirrors/shop/sync", shop());
    site.answer(SHOP, shop(), syncedAfter(20), syncedAfter(23));

    watch.untilSynced();

    assertThat(site.count("POST /v1/mirrors/shop/sync")).isEqualTo(2);
  }

  private static ObjectNode shop() {
    return ScriptedSite.mirror("shop", STANDBY, ACTIVE);
  }

  private static ObjectNode syncedAfter(int seconds) {
    return shop().put("syncedAt", SYNCED.plusSeconds(seconds).toString());
  }

  private static ObjectNode copying(int tenths) {
    ObjectNode view = shop().put("state", "copying").without(List.of("syncedAt", "lagSeconds"));
    view.putObject("transfer").put("bytes", tenths << 20).put("share", tenths / 10.0);
    return view;
  }
}
