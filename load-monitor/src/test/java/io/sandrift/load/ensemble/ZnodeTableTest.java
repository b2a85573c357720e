package io.sandrift.load.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorWatcher;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class ZnodeTableTest {
  private record Count(int n) {}

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  private final String root = "/" + UUID.randomUUID();
  private final ZnodeTable<Count> here = started();
  private final ZnodeTable<Count> there = started();

  @AfterEach
  void close() {
    here.close();
    there.close();
  }

  @Test
  void theCopyShowsEachOwnChangeAtOnce() {
    for (int n = 0; n < 100; n++) {
      here.put("a", new Count(n));

      assertThat(here.cached("a")).contains(new Count(n));
    }
  }

  @Test
  void listenersAreNotifiedOfOtherClientsChanges() {
    List<String> heard = new CopyOnWriteArrayList<>();
    there.onChange(key -> heard.add(key + "=" + there.cached(key).map(Count::n).orElse(-1)));

    here.put("a", new Count(1));
    await().until(() -> heard.contains("a=1"));
    here.delete("a");

    await().until(() -> heard.contains("a=-1"));
  }

  @Test
  void anUpdateThatLosesARaceIsAppliedToTheWinnersValue() {
    here.put("a", new Count(1));
    AtomicBoolean isFirst = new AtomicBoolean(true);

    here.update(
        "a",
        before -> {
          if (isFirst.getAndSet(false)) {
            there.put("a", new Count(10));
          }
          return before.map(count -> new Count(count.n() + 1));
        });

    assertThat(there.read("a")).contains(new Count(11));
  }

  @Test
  void anUpdateThatAlwaysLosesGivesUp() {
    here.put("a", new Count(1));

    assertThatThrownBy(
            () ->
                here.update(
                    "a",
                    before -> {
                      there.put("a", new Count(1));
                      return Optional.of(new Count(2));
                    }))
        .hasMessageContaining("others keep changing it");
  }

  @Test
  void anUpdateToEmptyDeletesTheZnode() throws Exception {
    here.put("a", new Count(1));

    here.update("a", before -> Optional.empty());

    assertThat(zookeeper.checkExists().forPath(root + "/a")).isNull();
  }

  @Test
  void aZnodeThatAnotherDeletesAtOnceLeavesTheCopy() throws Exception {
    for (int key = 0; key < 200; key++) {
      String path = root + "/" + key;
      zookeeper
          .checkExists()
          .usingWatcher((CuratorWatcher) created -> zookeeper.delete().inBackground().forPath(path))
          .forPath(path);
      here.create(Integer.toString(key), new Count(key));
    }

    await().until(() -> here.cached().isEmpty());
  }

  @Test
  void createLeavesAnExistingValueAlone() {
    here.put("a", new Count(1));

    assertThat(there.create("a", new Count(2))).isFalse();
    assertThat(here.read("a")).contains(new Count(1));
  }

  @Test
  void aRecordOfANewerFormatIsNotUpdated() throws Exception {
    byte[] newer = "{\"format\":2,\"n\":1}".getBytes(UTF_8);
    zookeeper.create().creatingParentsIfNeeded().forPath(root + "/a", newer);

    assertThatThrownBy(() -> here.update("a", before -> Optional.of(new Count(2))))
        .hasMessageContaining("upgrade this server");
    assertThat(zookeeper.getData().forPath(root + "/a")).isEqualTo(newer);
  }

  @Test
  void theCopyKeepsItsValueWhenTheZnodeBecomesUnreadable() throws Exception {
    here.put("a", new Count(1));
    await().until(() -> there.cached("a").isPresent());

    zookeeper.setData().forPath(root + "/a", "{".getBytes(UTF_8));
    here.put("b", new Count(2));
    await().until(() -> there.cached("b").isPresent());

    assertThat(there.cached("a")).contains(new Count(1));
  }

  @Test
  void aValueThatZooKeeperCannotStoreIsRefusedBeforeItIsSent() {
    ZnodeTable<Integer> sizes =
        ZnodeTable.beneath(
            zookeeper,
            root,
            new ZnodeTable.Format<>(
                byte[]::new, znode -> znode.getData().length, IllegalStateException::new));
    String key = "k".repeat(200);
    int tooLarge = ZnodeTable.MAX_VALUE_BYTES + 1;
    sizes.put(key, ZnodeTable.MAX_VALUE_BYTES);

    List<ThrowingCallable> changes =
        List.of(
            () -> sizes.put(key, tooLarge),
            () -> sizes.create("new", tooLarge),
            () -> sizes.update(key, any -> Optional.of(tooLarge)),
            () -> sizes.operations(key, any -> Optional.of(tooLarge)),
            () -> sizes.operations("new", any -> Optional.of(tooLarge)));

    changes.forEach(
        change ->
            assertThatThrownBy(change).hasCauseInstanceOf(ZnodeTable.TooLargeException.class));
    assertThat(sizes.read(key)).contains(ZnodeTable.MAX_VALUE_BYTES);
  }

  @Test
  void aValueIsFetchedAgainOnlyIfItHasChanged() {
    here.put("a", new Count(1));
    assertThat(here.readIfChanged("a")).containsSame(here.cached("a").orElseThrow());
    here.close();

    there.put("a", new Count(2));
    assertThat(here.readIfChanged("a")).contains(new Count(2));
    there.delete("a");
    assertThat(here.readIfChanged("a")).isEmpty();
  }

  @Test
  void theFormerValueOfAnUnreadableZnodeDoesNotPassAsCurrent() throws Exception {
    here.put("a", new Count(1));
    zookeeper.setData().forPath(root + "/a", new byte[] {'?'});
    there.put("later", new Count(1));
    await().until(() -> here.cached("later").isPresent());

    assertThatThrownBy(() -> here.readIfChanged("a")).hasMessageContaining("can't be read");
  }

  private ZnodeTable<Count> started() {
    ZnodeTable<Count> table =
        ZnodeTable.beneath(
            zookeeper,
            root,
            new ZnodeTable.Format<>(
                count -> Json.stored(1, count),
                znode -> Json.readStored(znode.getData(), 1, Count.class),
                IllegalStateException::new));
    table.start();
    return table;
  }
}
