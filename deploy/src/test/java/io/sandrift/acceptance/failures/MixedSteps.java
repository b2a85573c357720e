package io.sandrift.acceptance.failures;

import static io.sandrift.acceptance.failures.RestorableCluster.SERVERS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.CacheModes;
import io.sandrift.client.BlockDevice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The steps of one seed of {@link MixedFeaturesIT}, and the model of what they must leave. */
final class MixedSteps {
  private static final int BYTES = 2 << 20;
  private static final int BLOCK = 512;

  /** Few names, so that a volume often gets the name of an earlier one. */
  private static final List<String> NAMES = List.of("ash", "beech", "cedar", "elm", "fir");

  /** The bytes are never changed in place, so snapshots and backups share them. */
  private static final class Volume {
    String name;
    String id;
    String target;
    int replicas;
    byte[] bytes;
    final Map<String, byte[]> snapshots = new TreeMap<>();
  }

  private record Backup(String volumeId, String id, int replicas, byte[] bytes) {}

  private interface Step {
    void take() throws Exception;
  }

  private final long seed;
  private final Random random;
  private final RestorableCluster cluster;
  private final Path target;
  private final List<Volume> volumes = new ArrayList<>();
  private final List<Volume> trash = new ArrayList<>();
  private final List<Backup> backups = new ArrayList<>();
  private final List<String> story = new ArrayList<>();
  private final long began = System.nanoTime();
  private int snapshots;

  /** An old disk would lose a single copy, so a seed has only one of the two. */
  private final boolean hasSingleCopies;

  MixedSteps(long seed, RestorableCluster cluster, Path target) {
    this.seed = seed;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.cluster = cluster;
    this.target = target;
    this.hasSingleCopies = seed % 4 == 3;
  }

  String story() {
    return String.join("\n", story);
  }

  void run() throws Exception {
    cluster.open(seed % 2 == 0);
    run("backup target add nas --no-encryption " + Files.createDirectory(target).toUri());
    create();
    for (Step step : plan()) {
      step.take();
    }
    checkEverything();
    note("all is as in the model");
  }

  /** Each kind of step comes at least once. The directories are saved before they are restored. */
  private List<Step> plan() {
    List<Step> steps = new ArrayList<>();
    steps.addAll(Collections.nCopies(10, () -> write(any(volumes))));
    steps.addAll(Collections.nCopies(3, () -> snapshot(any(volumes))));
    steps.addAll(Collections.nCopies(3, this::backUp));
    for (int i = 0; i < 2; i++) {
      steps.addAll(List.of(this::rollBack, this::cloneVolume, this::delete, this::drain));
    }
    steps.addAll(
        List.of(
            this::create,
            this::deleteSnapshot,
            this::restoreFromTrash,
            this::rename,
            this::restoreBackup,
            this::restart));
    Collections.shuffle(steps, random);
    int savedAt = random.nextInt(steps.size() / 2);
    steps.add(savedAt, this::saveAll);
    for (Step old : List.<Step>of(this::useOldDisk, this::useOldCatalog)) {
      steps.add(random.nextInt(savedAt + 5, steps.size() + 1), old);
    }
    return steps;
  }

  // ---- Volumes.

  private void create() throws IOException {
    String name = freeName();
    if (name != null) {
      int replicas = replicas();
      run(
          "volume create %s --size 2MiB --partitions 4 --stripe-unit 256KiB --replicas %d --open"
                  .formatted(name, replicas)
              + " --cache-mode "
              + CacheModes.inTurn(seed / 2 + volumes.size()));
      write(add(name, replicas, new byte[BYTES]));
    }
  }

  private void write(Volume volume) throws IOException {
    int offset = BLOCK * random.nextInt(BYTES / BLOCK);
    int most = Math.min(random.nextBoolean() ? 64 << 10 : BYTES, BYTES - offset);
    write(volume, offset, BLOCK * (1 + random.nextInt(most / BLOCK)), random.nextInt(5) == 0);
  }

  private void write(Volume volume, int offset, int length, boolean isUnmap) throws IOException {
    byte[] data = new byte[length];
    note("%s %s %d+%d".formatted(isUnmap ? "unmap" : "write", volume.name, offset, data.length));
    try (BlockDevice device = cluster.logIn(volume.target)) {
      if (isUnmap) {
        device.unmap(offset, data.length);
      } else {
        random.nextBytes(data);
        device.write(offset, ByteBuffer.wrap(data));
      }
      volume.bytes = volume.bytes.clone();
      System.arraycopy(data, 0, volume.bytes, offset, data.length);
      check(device, volume.name, volume.bytes);
    }
  }

  private void rename() throws IOException {
    Volume volume = any(volumes);
    String name = freeName();
    if (name != null) {
      run("volume rename " + volume.name + " " + name);
      volume.name = name;
      check(volume);
    }
  }

  private void delete() throws IOException {
    if (volumes.size() == 1) {
      cloneVolume();
    }
    Volume volume = any(volumes);
    boolean isForGood = random.nextInt(4) == 0;
    run("volume delete " + volume.name + " --yes --force" + (isForGood ? " --now" : ""));
    volumes.remove(volume);
    if (!isForGood) {
      trash.add(volume);
    }
  }

  private void restoreFromTrash() throws IOException {
    if (trash.isEmpty()) {
      delete();
    }
    if (!trash.isEmpty() && freeName() != null) {
      restoreFromTrash(any(trash), freeName());
    }
  }

  private void restoreFromTrash(Volume volume, String name) throws IOException {
    run("volume restore --id " + volume.id + " --as " + name);
    trash.remove(volume);
    volumes.add(volume);
    volume.name = name;
    volume.target = cluster.json("volume show " + name).path("target").asText();
    check(volume);
  }

  // ---- Snapshots and clones.

  private String snapshot(Volume volume) {
    String name = "s" + ++snapshots;
    run("snapshot create " + volume.name + ":" + name);
    volume.snapshots.put(name, volume.bytes);
    return name;
  }

  private String anySnapshot(Volume volume) throws IOException {
    if (volume.snapshots.isEmpty()) {
      snapshot(volume);
      write(volume);
    }
    return any(List.copyOf(volume.snapshots.keySet()));
  }

  private void deleteSnapshot() throws IOException {
    Volume volume = any(volumes);
    String snapshot = anySnapshot(volume);
    run("snapshot delete " + volume.name + ":" + snapshot + " --yes");
    volume.snapshots.remove(snapshot);
  }

  private void rollBack() throws IOException {
    Volume volume = any(volumes);
    String snapshot = anySnapshot(volume);
    run("snapshot rollback " + volume.name + ":" + snapshot + " --force --no-keep");
    volume.bytes = volume.snapshots.get(snapshot);
    check(volume);
  }

  private void cloneVolume() throws IOException {
    String name = freeName();
    if (name != null) {
      Volume origin = any(volumes);
      String snapshot = random.nextBoolean() ? anySnapshot(origin) : null;
      boolean isIndependent = random.nextInt(3) == 0;
      int replicas = isIndependent ? replicas() : origin.replicas;
      run(
          "volume create %s --open --from %s%s%s"
              .formatted(
                  name,
                  origin.name,
                  snapshot == null ? "" : ":" + snapshot,
                  isIndependent ? " --independent --replicas " + replicas : ""));
      check(add(name, replicas, snapshot == null ? origin.bytes : origin.snapshots.get(snapshot)));
    }
  }

  // ---- Backups.

  /** Prefers the volume of the last backup, so that most are increments. */
  private void backUp() throws IOException {
    String last = backups.isEmpty() ? "" : backups.get(backups.size() - 1).volumeId();
    Volume volume =
        volumes.stream().filter(each -> each.id.equals(last)).findFirst().orElse(any(volumes));
    run("backup create " + volume.name + " --to nas");
    List<String> ids = new ArrayList<>(cluster.json("backup list nas").findValuesAsText("id"));
    backups.forEach(backup -> ids.remove(backup.id()));
    assertThat(ids).as("the new backups").hasSize(1);
    backups.add(new Backup(volume.id, ids.get(0), volume.replicas, volume.bytes));
  }

  private void restoreBackup() throws IOException {
    if (!backups.isEmpty() && freeName() != null) {
      restoreBackup(any(backups), freeName());
    }
  }

  private void restoreBackup(Backup backup, String name) throws IOException {
    run("backup restore nas " + backup.volumeId() + " --backup " + backup.id() + " --as " + name);
    cluster.run("access open " + name);
    check(add(name, backup.replicas(), backup.bytes()));
  }

  // ---- Disks and servers.

  /** The next steps run while the copies move. */
  private void drain() {
    String server = any(SERVERS);
    boolean isFirst = random.nextBoolean();
    run("disk undrain " + server + (isFirst ? ":d2" : ":d1"));
    run("disk drain --no-wait " + server + (isFirst ? ":d1" : ":d2"));
  }

  /** The server misses a write and a snapshot. */
  private void restart() throws Exception {
    String server = any(SERVERS);
    note("stop " + server);
    cluster.stopSpare(server);
    Volume volume = any(volumes);
    if (volume.replicas > 1) {
      write(volume);
      snapshot(volume);
      write(volume);
    }
    note("start " + server);
    cluster.start(server);
    checkVolumes();
  }

  private void saveAll() throws Exception {
    note("stop all, save their directories, and start them");
    cluster.stopAll();
    for (String server : SERVERS) {
      cluster.save(server);
    }
    cluster.saveZooKeeper();
    cluster.launchAll();
    cluster.awaitStarted();
    checkVolumes();
  }

  /**
   * The old copies of closed volumes stay in their sets, so only their age keeps them from leading.
   */
  private void useOldDisk() throws Exception {
    if (hasSingleCopies) {
      restart();
      return;
    }
    String server = any(SERVERS);
    String disk = any(List.of("d1", "d2", ""));
    for (Volume volume : volumes) {
      write(volume, 0, BYTES, false);
    }
    note("wait until all volumes are closed");
    cluster.awaitAllClosed();
    note("put back the old " + (disk.isEmpty() ? "directories" : disk) + " of " + server);
    cluster.stopSpare(server);
    if (disk.isEmpty()) {
      cluster.restore(server);
    } else {
      cluster.restoreDisk(server, disk);
    }
    cluster.start(server);
    checkVolumes();
  }

  private void useOldCatalog() throws Exception {
    note("stop all, and put back the old ZooKeeper");
    cluster.stopAll();
    cluster.restoreZooKeeper();
    cluster.launchAll();
    cluster.eventually("cluster recover", "server +answers +3");
    run("cluster recover --yes");
    cluster.awaitStarted();
    checkVolumes();
  }

  // ---- Checks.

  private void checkEverything() throws Exception {
    assertThat(cluster.json("volume list").path("volumes"))
        .extracting(volume -> volume.path("name").asText())
        .containsExactlyInAnyOrderElementsOf(volumes.stream().map(each -> each.name).toList());
    assertThat(cluster.json("trash list").path("volumes")).hasSameSizeAs(trash);
    while (!trash.isEmpty()) {
      restoreFromTrash(trash.get(0), "deleted-" + trash.size());
    }
    checkVolumes();
    for (Volume volume : volumes) {
      for (Map.Entry<String, byte[]> snapshot : volume.snapshots.entrySet()) {
        String name = volume.name + ":" + snapshot.getKey();
        note("read " + name);
        String published = cluster.json("snapshot publish " + name).findValue("target").asText();
        try (BlockDevice device = cluster.logIn(published)) {
          check(device, name, snapshot.getValue());
        }
      }
    }
    note("wait for all copies");
    cluster.awaitAllInSync();
    run("store scrub");
    assertThat(cluster.json("store scrub --status").findValuesAsText("differingBytes"))
        .as("the bytes in which copies differ")
        .containsOnly("0");
    for (int i = 0; i < backups.size(); i++) {
      restoreBackup(backups.get(i), "backup-" + i);
    }
  }

  private void checkVolumes() throws IOException {
    note("read all volumes");
    for (Volume volume : volumes) {
      check(volume);
    }
  }

  private void check(Volume volume) throws IOException {
    try (BlockDevice device = cluster.logIn(volume.target)) {
      check(device, volume.name, volume.bytes);
    }
  }

  private static void check(BlockDevice device, String name, byte[] expected) throws IOException {
    ByteBuffer found = ByteBuffer.allocate(BYTES);
    device.read(0, found);
    assertThat(Arrays.mismatch(found.array(), expected))
        .as("the first wrong byte of " + name)
        .isEqualTo(-1);
  }

  // ---- The model.

  private Volume add(String name, int replicas, byte[] bytes) throws IOException {
    JsonNode shown = cluster.json("volume show " + name);
    Volume volume = new Volume();
    volume.name = name;
    volume.id = shown.path("id").asText();
    volume.target = shown.path("target").asText();
    volume.replicas = replicas;
    volume.bytes = bytes;
    volumes.add(volume);
    return volume;
  }

  /** Null if all are taken. */
  private String freeName() {
    Stream<String> free =
        NAMES.stream().filter(name -> volumes.stream().noneMatch(each -> each.name.equals(name)));
    return free.findFirst().orElse(null);
  }

  private int replicas() {
    return hasSingleCopies ? 1 + random.nextInt(2) : 2 + random.nextInt(2);
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void run(String command) {
    note(command);
    cluster.run(command);
  }

  private void note(String step) {
    story.add("%6.1f s  %s".formatted((System.nanoTime() - began) / 1e9, step));
  }
}
