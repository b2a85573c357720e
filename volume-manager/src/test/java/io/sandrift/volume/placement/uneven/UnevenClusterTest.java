package io.sandrift.volume.placement.uneven;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeds;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.placement.LossForecast;
import io.sandrift.volume.placement.uneven.Site.Lineage;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Headroom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters of 2 to 12 servers in 1 to 4 zones, whose sizes differ tenfold. Each month a server
 * joins, a server or one of its disks is removed or lost, or volumes come, go or grow.
 */
@Tag("D3")
class UnevenClusterTest {
  private static final int MONTHS = 30;
  private static final long SMALLEST = 1000L << 30;

  @Test
  void aGoodPlacementIsReachedAndEachForecastComesTrue() {
    Seeds.each(8, seed -> new Life(new Random(new SplittableRandom(seed).nextLong())).run());
  }

  private static final class Life {
    private final Random random;
    private final Site site = new Site();
    private final int zones;
    private final List<String> story = new ArrayList<>();
    private int names;

    /** How much of each volume is written. */
    private double written;

    Life(Random random) {
      this.random = random;
      this.zones = 1 + random.nextInt(4);
      this.written = 0.1 + random.nextDouble() / 2;
    }

    void run() {
      for (int servers = 2 + random.nextInt(6); servers > 0; servers--) {
        join();
      }
      List<Runnable> events =
          List.of(
              this::join,
              this::join,
              this::create,
              this::create,
              this::create,
              this::grow,
              this::delete,
              this::remove,
              this::lose,
              this::removeDisk,
              this::loseDisk);
      for (int month = 0; month < MONTHS; month++) {
        pick(events).run();
        rest();
        story.add(site.toString());
        check();
      }
    }

    private <T> T pick(Collection<T> all) {
      return List.copyOf(all).get(random.nextInt(all.size()));
    }

    private void join() {
      if (site.servers.size() < 12) {
        long capacity = SMALLEST * pick(List.of(1, 2, 4, 4, 10));
        story.add("join");
        site.servers.put(
            new ServerId("s" + ++names),
            new Site.Server("z" + random.nextInt(zones), capacity, 1 + random.nextInt(4)));
      }
    }

    private void create() {
      VolumeName name = new VolumeName("v" + ++names);
      long size = (long) (SMALLEST * (0.2 + random.nextDouble() / 2) / written);
      int copies = Math.min(site.servers.size(), pick(List.of(1, 2, 2, 2, 2, 3)));
      story.add("create " + name + " with " + copies);
      VolumeId id = new VolumeId(new UUID(random.nextLong(), names));
      site.create(
          new LineageSpec(
              id,
              name,
              name,
              false,
              size,
              1 << 20,
              Site.PARTITIONS,
              copies,
              1,
              "",
              Locality.STRIPED));
      if (!write(8)) {
        site.volumes.remove(site.volumes.size() - 1);
      }
    }

    private void grow() {
      double before = written;
      written = Math.min(1, written * 1.3);
      story.add("grow");
      if (!write(15)) {
        written = before;
        site.volumes.forEach(volume -> volume.bytes = wanted(volume));
      }
    }

    private long wanted(Lineage volume) {
      return (long) (written * volume.spec.sizeBytes() / Site.PARTITIONS);
    }

    /** Hosts write in steps, for as long as a good placement exists. No write may be refused. */
    private boolean write(int usualSteps) {
      // The planner acts only between steps, so one step must not take a server from 90 % to full.
      // A server that has lost disks may be smaller than any new one.
      long smallest =
          site.servers.values().stream().mapToLong(Site.Server::capacity).min().orElseThrow();
      long steps = usualSteps * SMALLEST / Math.min(SMALLEST, smallest);
      while (site.volumes.stream().anyMatch(volume -> volume.bytes < wanted(volume))) {
        site.volumes.forEach(
            volume ->
                volume.bytes = Math.min(wanted(volume), volume.bytes + wanted(volume) / steps + 1));
        if (!fits(0.85, false) || !site.volumes.stream().allMatch(Lineage::isWhole)) {
          return false;
        }
        assertThat(fullest()).as(this::told).isLessThanOrEqualTo(1);
        settle();
      }
      return true;
    }

    private void delete() {
      if (!site.volumes.isEmpty() && random.nextBoolean()) {
        story.add("delete");
        site.volumes.remove(pick(site.volumes));
      }
    }

    private void remove() {
      if (site.servers.size() > 2 && site.volumes.stream().allMatch(Lineage::isWhole)) {
        ServerId server = pick(site.servers.keySet());
        story.add("remove " + server + ": " + site.remove(server));
      }
    }

    private void removeDisk() {
      ServerId server = pick(site.servers.keySet());
      if (site.servers.get(server).disks() > 1) {
        story.add("remove a disk of " + server + ": " + site.removeDisk(server));
      }
    }

    private void loseDisk() {
      ServerId server = pick(site.servers.keySet());
      Site.Server its = site.servers.get(server);
      if (its.disks() == 1 || !site.volumes.stream().allMatch(Lineage::isWhole)) {
        return;
      }
      story.add("lose a disk of " + server);
      ClusterSpace.Server space = site.space().servers().get(server);
      long lostBytes =
          site.volumes.stream()
              .mapToLong(volume -> site.onFirstDisk(server, volume).size() * volume.bytes)
              .sum();
      Fullness left = new Fullness(its.withoutADisk().capacity(), site.used(server) - lostBytes);
      LossForecast forecast =
          new LossForecast(
              stored(
                  volume ->
                      site.onFirstDisk(server, volume).stream()
                          .collect(Collectors.toMap(partition -> partition, partition -> server))),
              site.topology(),
              site.space().with(server, new ClusterSpace.Server(left, space.promisedBytes())),
              Map.of());
      Map<ServerId, Long> before = used();
      before.put(server, left.usedBytes());

      List<VolumeId> stopped =
          site.loseDisk(server).stream().map(volume -> volume.spec.id()).toList();
      site.rebuild();

      assertThat(forecast.stopped).as(this::told).containsExactlyInAnyOrderElementsOf(stopped);
      assertNoServerWasFilled(before);
      settle();
      if (promisesRebuild(forecast)) {
        assertRebuilt(site.volumes);
      }
    }

    private boolean promisesRebuild(LossForecast forecast) {
      return forecast.stopped.isEmpty()
          && forecast.unrepairable.isEmpty()
          && !isFreeSpaceFragmented();
    }

    private void assertRebuilt(List<Lineage> volumes) {
      assertThat(volumes).as(() -> "a rebuild was promised\n" + told()).allMatch(Lineage::isWhole);
    }

    /**
     * Whether the copies would fit if they could be split, but no server has space for a missing
     * one. The order of the rebuilds decides that, and a forecast tries only one order.
     */
    private boolean isFreeSpaceFragmented() {
      return fits(0.9, false, 0)
          && !fits(0.9, false)
          && site.volumes.stream()
              .allMatch(
                  volume ->
                      volume.entries.stream()
                          .filter(entry -> entry.inSync().size() < volume.spec.replicas())
                          .noneMatch(entry -> hasSpaceOutside(entry.inSync(), volume.bytes)));
    }

    private boolean hasSpaceOutside(List<ServerId> holders, long bytes) {
      return site.servers.keySet().stream()
          .filter(id -> !holders.contains(id))
          .anyMatch(id -> site.used(id) + bytes <= rebuildLimit(id));
    }

    /** A rebuild may fill a server up to this many bytes. */
    private long rebuildLimit(ServerId id) {
      return site.servers.get(id).capacity() / 10 * 9;
    }

    private void assertNoServerWasFilled(Map<ServerId, Long> before) {
      used()
          .forEach(
              (id, bytes) ->
                  assertThat(bytes)
                      .as(this::told)
                      .isLessThanOrEqualTo(Math.max(before.get(id), rebuildLimit(id))));
    }

    private void lose() {
      ServerId one = pick(site.servers.keySet());
      Set<ServerId> lost = new TreeSet<>(Set.of(one));
      if (random.nextInt(4) == 0) {
        site.servers.keySet().stream()
            .filter(id -> zoneOf(id).equals(zoneOf(one)))
            .forEach(lost::add);
      }
      if (site.servers.size() - lost.size() < 2
          || !site.volumes.stream().allMatch(Lineage::isWhole)) {
        return;
      }
      story.add("lose " + lost);
      long safe = Headroom.of(2, site.space(), this::zoneOf, data()).safeBytes().orElse(0);
      LossForecast forecast = forecast(lost);
      List<VolumeId> stopped = site.lose(lost).stream().map(volume -> volume.spec.id()).toList();
      Map<ServerId, Long> before = used();
      long copied = site.copiedBytes;
      site.rebuild();

      assertThat(forecast.stopped).as(this::told).containsExactlyInAnyOrderElementsOf(stopped);
      List<Lineage> possible =
          site.volumes.stream().filter(its -> its.spec.replicas() <= site.servers.size()).toList();
      boolean isForetoldWhole = stopped.isEmpty() && forecast.unrepairable.isEmpty();
      if (isForetoldWhole && site.volumes.stream().allMatch(Lineage::isWhole)) {
        assertThat(site.copiedBytes - copied)
            .as(this::told)
            .isGreaterThanOrEqualTo(
                forecast.arriving.values().stream().mapToLong(Long::longValue).sum());
        used()
            .forEach(
                (id, bytes) ->
                    assertThat(
                            (double) bytes
                                - before.get(id)
                                - forecast.arriving.getOrDefault(id, 0L))
                        .as(() -> id + " " + told())
                        .isBetween(
                            -0.1 * site.servers.get(id).capacity() - 2 * slack(),
                            0.1 * site.servers.get(id).capacity() + 2 * slack()));
      }
      assertNoServerWasFilled(before);
      settle(); // near the limit, the planner has to make room for the last copies
      if (promisesRebuild(forecast) || (lost.size() == 1 && safe > slack())) {
        assertRebuilt(possible);
      }
      // An administrator who sees copies missing gives up a volume at a time.
      while (random.nextBoolean() && !site.volumes.stream().allMatch(Lineage::isWhole)) {
        site.volumes.remove(pick(site.volumes));
      }
    }

    private LossForecast forecast(Set<ServerId> lost) {
      Map<ServerId, ClusterSpace.Server> left = new HashMap<>(site.space().servers());
      left.keySet().removeAll(lost);
      return new LossForecast(
          stored(volume -> Map.of()),
          site.topology().without(lost),
          new ClusterSpace(left, site.space().promisedBytes()),
          Map.of());
    }

    private List<LossForecast.Stored> stored(Function<Lineage, Map<Integer, ServerId>> onLostDisk) {
      return site.volumes.stream()
          .map(
              its ->
                  new LossForecast.Stored(
                      its.spec,
                      its.map(),
                      Collections.nCopies(Site.PARTITIONS, its.bytes),
                      onLostDisk.apply(its)))
          .toList();
    }

    private void settle() {
      Map<ServerId, Long> before = used();
      boolean isAnyFull = fullest() > 0.97;
      site.settle();
      used()
          .forEach(
              (id, bytes) ->
                  assertThat(isAnyFull || bytes <= Math.max(before.get(id), rebuildLimit(id)))
                      .as(() -> id + " was filled\n" + told())
                      .isTrue());
    }

    // ---- The check.

    private void check() {
      boolean hasServers =
          site.volumes.stream().allMatch(its -> its.spec.replicas() <= site.servers.size());
      if (hasServers && fits(0.85, false)) {
        assertThat(site.volumes)
            .as(() -> "copies are missing\n" + told())
            .allMatch(Lineage::isWhole);
        assertThat(fullest()).as(this::told).isLessThanOrEqualTo(0.9);
      }
      if (hasServers && fits(roomyShare(), true)) {
        for (Lineage volume : site.volumes) {
          assertThat(volume.entries)
              .as(() -> "zones are shared\n" + told())
              .allMatch(
                  entry ->
                      entry.inSync().stream().map(this::zoneOf).distinct().count()
                          == volume.spec.replicas());
        }
      }
    }

    /** The planner leaves a copy alone for up to a day after it has moved. */
    private void rest() {
      long copied = -1;
      for (int weeks = 0; copied != site.copiedBytes; weeks++) {
        assertThat(weeks).as(() -> "no rest\n" + told()).isLessThan(5);
        copied = site.copiedBytes;
        site.pass(Duration.ofDays(7));
        settle();
      }
    }

    /** How full a server may get for the sake of zones, as planning.md says. */
    private double roomyShare() {
      double promised =
          site.volumes.stream().mapToLong(its -> its.spec.sizeBytes() * its.spec.replicas()).sum();
      double capacity = site.servers.values().stream().mapToLong(Site.Server::capacity).sum();
      return Math.min(0.85, written * Math.max(0.9, 2 * promised / capacity));
    }

    /** Whether all copies fit, with room for one partition to spare at each server. */
    private boolean fits(double share, boolean inZones) {
      return fits(share, inZones, slack());
    }

    private boolean fits(double share, boolean inZones, long spareBytes) {
      Map<ServerId, Long> room = new HashMap<>();
      Map<ServerId, Object> domains = new HashMap<>();
      site.servers.forEach(
          (id, server) -> {
            room.put(id, (long) (share * server.capacity()) - spareBytes);
            domains.put(id, inZones ? server.zone() : id);
          });
      return MaximumFlow.fit(data(), room, domains);
    }

    private long slack() {
      return site.volumes.stream().mapToLong(volume -> volume.bytes).max().orElse(0);
    }

    private Map<Integer, Long> data() {
      Map<Integer, Long> data = new HashMap<>();
      site.volumes.forEach(
          its -> data.merge(its.spec.replicas(), its.bytes * Site.PARTITIONS, Long::sum));
      return data;
    }

    private Map<ServerId, Long> used() {
      return site.servers.keySet().stream().collect(Collectors.toMap(id -> id, site::used));
    }

    private double fullest() {
      return site.servers.entrySet().stream()
          .mapToDouble(its -> (double) site.used(its.getKey()) / its.getValue().capacity())
          .max()
          .orElseThrow();
    }

    private String zoneOf(ServerId id) {
      return site.servers.get(id).zone();
    }

    private String told() {
      return String.join("\n", story.subList(Math.max(0, story.size() - 4), story.size()))
          + "\nnow: "
          + site
          + "\ndata "
          + data()
          + ", written "
          + written;
    }
  }
}
