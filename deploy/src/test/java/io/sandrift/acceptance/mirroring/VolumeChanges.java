package io.sandrift.acceptance.mirroring;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.mirrors.MirrorView.Point;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * What users do to a mirror's volumes besides writing: growth, snapshots, rollbacks, backups and
 * restores, and commands that a standby must refuse. For the thread of the mirror's operator.
 */
final class VolumeChanges {
  static final String BACKUP_TARGET = "/v1/backup-targets/nas";
  private static final int GROWTH_BYTES = 192 << 10;

  /** A snapshot or a backup of one volume, and the step that returns the volume to it. */
  private record Saved(String id, HostStep contents) {}

  private final CheckedMirror mirror;
  private final Random random;
  private final RunJournal journal;
  private final Map<FaultySite, Saved> snapshots = new HashMap<>();
  private final Map<FaultySite, Saved> backups = new HashMap<>();
  private int snapshotCount;

  VolumeChanges(CheckedMirror mirror, Random random, RunJournal journal) {
    this.mirror = mirror;
    this.random = random;
    this.journal = journal;
  }

  void grow() throws Exception {
    String path = "/v1/volumes/" + anyVolume();
    long size = mirror.active().insist("GET", path, null).required("sizeBytes").asLong();
    if (size + GROWTH_BYTES <= BlockImage.MAX_BLOCKS * BlockImage.BLOCK_BYTES) {
      mirror.active().insist("PUT", path + "/size", Map.of("sizeBytes", size + GROWTH_BYTES));
      journal.countStep("growth");
    }
  }

  /** Takes a snapshot, or rolls back to the one that this site has, and deletes it. */
  void snapshotOrRollBack() throws Exception {
    FaultySite site = mirror.active();
    HostStep contents = detachHost();
    Saved saved = snapshots.remove(site);
    if (saved == null) {
      String name = mirror.names.volume(contents.volume()) + ":user-" + ++snapshotCount;
      if (site.call("POST", "/v1/snapshots", Map.of("names", List.of(name))).isOk()) {
        snapshots.put(site, new Saved(name, contents));
        journal.countStep("snapshot");
      }
    } else {
      mirror.log.begin(site.name(), saved.contents());
      site.insist("POST", "/v1/snapshots/" + saved.id() + "/rollback?keep=false", null);
      mirror.log.acknowledged(site.name());
      site.delete("/v1/snapshots/" + saved.id());
      journal.countStep("rollback");
    }
    attachHost();
  }

  /** Makes a backup, or restores the one that this site has into its volume. */
  void backUpOrRestore() throws Exception {
    FaultySite site = mirror.active();
    HostStep contents = detachHost();
    Saved saved = backups.remove(site);
    if (saved == null) {
      List<String> volumes = List.of(mirror.names.volume(contents.volume()));
      JsonNode job = runJob("/backups", Map.of("volumes", volumes));
      backups.put(site, new Saved(job.required("backup").asText(), contents));
      journal.countStep("backup");
    } else {
      String volume = mirror.names.volume(saved.contents().volume());
      mirror.log.begin(site.name(), saved.contents());
      runJob("/restores", Map.of("volume", volume, "backup", saved.id(), "into", volume));
      mirror.log.acknowledged(site.name());
      journal.countStep("restore");
    }
    attachHost();
  }

  /** Tries to delete each point of one volume. The site may refuse those that it needs. */
  void deletePoints(FaultySite site) throws Exception {
    String volume = anyVolume();
    for (Point point : mirror.status(site).points()) {
      if (site.call("DELETE", "/v1/snapshots/" + volume + ":" + point.name(), null).isOk()) {
        journal.countFault("DELETED_POINT", site.name() + " " + volume + ":" + point.name());
      }
    }
  }

  /** Sends commands that would harm a standby. If it obeys, the checks of its contents fail. */
  void misuseStandby() throws Exception {
    FaultySite site = mirror.standby();
    Saved saved = snapshots.get(site);
    if (saved != null) {
      site.call("POST", "/v1/snapshots/" + saved.id() + "/rollback?force=true", null);
    }
    site.call("DELETE", "/v1/volumes/" + anyVolume() + "?force=true", null);
    site.call("POST", mirror.names.route("demote"), Map.of("force", true));
    deletePoints(site);
    journal.countStep("misuse of the standby");
  }

  /** Repeats a job until it is done. */
  private JsonNode runJob(String route, Map<String, Object> request) throws Exception {
    FaultySite site = mirror.active();
    JsonNode[] job = new JsonNode[1];
    journal.await(
        site.name() + " completes " + route + " " + request,
        () -> {
          if (job[0] == null) {
            FaultySite.Answer answer = site.call("POST", BACKUP_TARGET + route, request);
            if (!answer.isOk()) {
              // A kill before a restore has written anything leaves the volume closed.
              if (request.containsKey("into")
                  && answer.body().path("detail").asText().contains("if none runs, end it")) {
                site.call("DELETE", "/v1/volumes/" + request.get("into") + "/import", null);
              }
              return false;
            }
            job[0] = answer.body();
          }
          JsonNode operation =
              site.insist("GET", "/v1/operations/" + job[0].required("id").asText(), null);
          String state = operation.required("state").asText();
          if (state.equals("failed")) {
            journal.note("a job has failed: " + operation);
            job[0] = null;
          }
          return state.equals("done");
        });
    return job[0];
  }

  /** Stops the host at a known moment, and returns what one of its volumes then holds. */
  private HostStep detachHost() throws Exception {
    while (true) {
      mirror.host(mirror.active()).detach();
      BlockImage image = mirror.log.contents(mirror.active().name());
      if (image != null) {
        return image.wholeVolume(random.nextInt(BlockImage.VOLUMES));
      }
      attachHost();
    }
  }

  private void attachHost() throws Exception {
    long now = System.nanoTime();
    mirror.host(mirror.active()).attach();
    mirror.host(mirror.active()).awaitOpenedAfter(now);
  }

  private String anyVolume() {
    return mirror.names.volume(random.nextInt(BlockImage.VOLUMES));
  }
}
