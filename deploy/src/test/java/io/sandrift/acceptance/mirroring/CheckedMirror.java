package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.mirroring.FaultySite.Answer;
import io.sandrift.acceptance.mirroring.HostLog.Moment;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.Initiator;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.mirrors.MirrorView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * One mirror with its hosts at both sites, and the checks of its standby and its snapshots against
 * their {@link HostLog}. For the thread of the mirror's operator.
 */
final class CheckedMirror implements AutoCloseable {
  private static final int FIRST_BYTES = 2 << 20;

  final MirrorNames names;
  final HostLog log;
  private final List<FaultySite> sites;
  private final Map<FaultySite, LoggingHost> hosts;
  private final Initiator initiator = new Initiator(LoggingHost.OPTIONS);
  private final RunJournal journal;
  private FaultySite active;
  private int drills;
  private String lastVolumeId = "";

  /**
   * @param sites the active one first
   */
  CheckedMirror(String name, List<FaultySite> sites, Random random, RunJournal journal) {
    this.names = new MirrorNames(name);
    this.sites = sites;
    this.journal = journal;
    active = sites.get(0);
    log = new HostLog(active.name());
    hosts =
        Map.of(
            active(),
            new LoggingHost(names, active(), initiator, log, random.nextLong(), journal),
            standby(),
            new LoggingHost(names, standby(), initiator, log, random.nextLong(), journal));
  }

  /** Creates the volumes and the mirror, starts the hosts, and waits for the first copy. */
  void create() throws Exception {
    for (String volume : names.volumes("")) {
      active
          .cluster()
          .createVolume(
              volume,
              Map.of("sizeBytes", FIRST_BYTES, "partitions", 4, "stripeUnitBytes", 256 << 10));
    }
    String last = "/v1/volumes/" + names.volume(BlockImage.VOLUMES - 1);
    lastVolumeId = active.insist("GET", last, null).required("id").asText();
    hosts.values().forEach(LoggingHost::start);
    host(active).awaitOpenedAfter(Long.MIN_VALUE);
    active.insist(
        "POST",
        "/v1/mirrors",
        Map.of(
            "name",
            names.mirror(),
            "pair",
            standby().name(),
            "volumes",
            names.volumes(""),
            "intervalSeconds",
            10));
    journal.await("the first copy", () -> !status(standby()).points().isEmpty());
  }

  /** Requests on the link name a volume by its id at the first active site. */
  String lastVolumeId() {
    return lastVolumeId;
  }

  FaultySite active() {
    return active;
  }

  FaultySite standby() {
    return other(active);
  }

  FaultySite other(FaultySite site) {
    return sites.get(1 - sites.indexOf(site));
  }

  void setActive(FaultySite site) {
    active = site;
  }

  LoggingHost host(FaultySite site) {
    return hosts.get(site);
  }

  /** Waits for a site's status. No fault here changes stored data unnoticed, so none may differ. */
  MirrorView status(FaultySite site) throws Exception {
    JsonNode answer = site.insist("GET", "/v1/mirrors/" + names.mirror(), null);
    MirrorView view = AnswerJson.read(answer, MirrorView.class);
    assertThat(view.differingBytes()).as("what a comparison found: %s", view).isZero();
    return view;
  }

  /** Returns the time before which the standby has every write, according to its status. */
  long syncedAt() throws Exception {
    long asked = System.nanoTime();
    Long lag = status(standby()).lagSeconds();
    // The lag is rounded to seconds.
    return lag == null ? Long.MIN_VALUE : standby().before(asked, Duration.ofSeconds(lag + 1));
  }

  /** Returns the oldest moment that the standby may show. */
  Moment promisedMoment() throws Exception {
    return log.acknowledgedBefore(syncedAt());
  }

  void sync(FaultySite site) throws Exception {
    site.call("POST", names.route("sync"), Map.of());
  }

  /** Tests the failover, and checks the clones. Returns false if the standby made none. */
  boolean drill() throws Exception {
    Moment floor = promisedMoment();
    String suffix = "-test" + ++drills;
    Answer answer = standby().call("POST", names.route("test"), Map.of("suffix", suffix));
    if (answer.isOk()) {
      String what = "the drill of " + answer.body().path("point") + " at " + standby().name();
      for (String clone : names.volumes(suffix)) {
        standby().insist("PUT", "/v1/volumes/" + clone + "/access/open", Map.of("open", true));
      }
      log.requireNoOlder(what, read(standby(), names.volumes(suffix)), floor);
      journal.countStep("drill");
    }
    for (String clone : names.volumes(suffix)) {
      standby().delete("/v1/volumes/" + clone + "?force=true&now=true");
    }
    return answer.isOk();
  }

  /** Checks that a site that has lost a split has kept its writes, and deletes their snapshots. */
  void checkDivergedWrites(FaultySite site) throws Exception {
    List<BlockImage> images = new ArrayList<>();
    List<String> suffixes = divergedSnapshots(site);
    for (String suffix : suffixes) {
      for (String snapshot : names.volumes(suffix)) {
        site.insist("PUT", "/v1/snapshots/" + snapshot + "/target", null);
      }
      images.add(read(site, names.volumes(suffix)));
      journal.countStep("diverged snapshot");
    }
    log.requirePreserved(site.name(), images);
    deleteDivergedSnapshots(site);
  }

  void deleteDivergedSnapshots(FaultySite site) throws Exception {
    for (String suffix : divergedSnapshots(site)) {
      for (String snapshot : names.volumes(suffix)) {
        site.delete("/v1/snapshots/" + snapshot + "?force=true");
      }
    }
  }

  private List<String> divergedSnapshots(FaultySite site) throws Exception {
    List<String> suffixes = new ArrayList<>();
    String path = "/v1/snapshots?sizes=false&volume=" + names.volume(0);
    for (JsonNode snapshot : site.insist("GET", path, null).required("snapshots")) {
      suffixes.add(snapshot.required("name").asText().substring(names.volume(0).length()));
    }
    return suffixes.stream().filter(suffix -> suffix.startsWith(":diverged-")).toList();
  }

  private BlockImage read(FaultySite site, List<String> targets) throws Exception {
    BlockImage[] image = new BlockImage[1];
    journal.await(
        site.name() + " serves " + targets,
        () -> {
          List<BlockDevice> devices = new ArrayList<>();
          try {
            for (String target : targets) {
              devices.add(initiator.open(site.url(target)));
            }
            image[0] = LoggingHost.read(devices);
            return true;
          } catch (IOException e) {
            journal.note(site.name() + " doesn't serve " + targets + ": " + e);
            return false;
          } finally {
            devices.forEach(BlockDevice::close);
          }
        });
    return image[0];
  }

  @Override
  public void close() {
    hosts.values().forEach(LoggingHost::close);
    initiator.close();
  }
}
