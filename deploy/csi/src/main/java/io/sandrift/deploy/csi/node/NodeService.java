package io.sandrift.deploy.csi.node;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.NodeGrpc;
import io.sandrift.deploy.csi.wire.ChapKey;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.deploy.csi.wire.PublishContext;
import io.sandrift.deploy.csi.wire.VolumeUse;
import io.sandrift.deploy.linux.FileSystems;
import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.deploy.linux.KernelWait;
import io.sandrift.deploy.linux.Login;
import io.sandrift.deploy.linux.Mounts;
import io.sandrift.deploy.linux.ReadOnlyDevices;
import io.sandrift.deploy.linux.TargetQueries;
import io.sandrift.deploy.linux.TargetQueries.Admission;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the CSI Node service: it logs in to volumes, and formats, mounts and expands them for
 * kubelet. It also ends the sessions of volumes that were fenced or deleted.
 */
public final class NodeService {

  private static final Logger LOG = LoggerFactory.getLogger(NodeService.class);

  /** A disk counts as deleted when its target is missing in this many checks in a row. */
  public static final int ROUNDS_UNTIL_DELETED = 12;

  private static final int STAGE = 1;
  private static final int STATS = 2;
  private static final int EXPAND = 3;
  private static final int SINGLE_NODE_MULTI_WRITER = 5;
  private static final int BYTES = 1;
  private static final int INODES = 2;
  private static final int SECTOR_BYTES = 512;

  /**
   * The marker file of an unfinished mkfs is lost with its node, so other nodes see only
   * unrecognised data.
   */
  private static final FileSystems.Advice ADVICE =
      new FileSystems.Advice(
          "if the claim was made empty (no dataSource, no existing volume) and no pod has ever used it, its first formatting was interrupted: delete the claim, and make it anew. Otherwise look at it with volumeMode Block, or restore a snapshot",
          "use a class with that fstype, or volumeMode Block",
          "check the class's mountOptions and the node's kernel log",
          "restore it as ReadWriteOnce, or add the mount option norecovery to read it without its latest changes");

  private final String name;
  private final Host host;
  private final HostDisks disks;
  private final Mounts mounts;
  private final ReadOnlyDevices readOnlyDevices;
  private final FileSystems fileSystems;
  private final Optional<ChapKey> key;
  private final Map<String, Integer> roundsWithoutTarget = new HashMap<>();

  /**
   * @param name the node's, in Kubernetes
   * @param stateDirectory outlives the driver
   */
  public NodeService(
      String name, Host host, HostDisks disks, String stateDirectory, Optional<ChapKey> key) {
    this.name = name;
    this.host = host;
    this.disks = disks;
    this.mounts = new Mounts(host);
    this.readOnlyDevices = new ReadOnlyDevices(host);
    this.fileSystems = new FileSystems(host, stateDirectory + "/formatting", ADVICE);
    this.key = key;
  }

  public void serve(GrpcEndpoint endpoint) {
    endpoint
        .read(
            NodeGrpc.getNodeGetCapabilitiesMethod(),
            none -> IdentityService.capabilities(STAGE, STATS, EXPAND, SINGLE_NODE_MULTI_WRITER))
        .read(
            NodeGrpc.getNodeGetInfoMethod(),
            none -> Csi.NodeInfo.newBuilder().setNodeId(IdentityService.nodeId(name)).build())
        .change(
            NodeGrpc.getNodeStageVolumeMethod(),
            request -> keyOf(request.getVolumeId()),
            this::stage)
        .change(
            NodeGrpc.getNodeUnstageVolumeMethod(),
            request -> keyOf(request.getVolumeId()),
            this::unstage)
        .change(
            NodeGrpc.getNodePublishVolumeMethod(),
            Csi.NodePublishRequest::getTargetPath,
            this::publish)
        .change(
            NodeGrpc.getNodeUnpublishVolumeMethod(), Csi.NodePathRequest::getPath, this::unpublish)
        .change(
            NodeGrpc.getNodeExpandVolumeMethod(),
            request -> keyOf(request.getVolumeId()),
            this::expand)
        .read(NodeGrpc.getNodeGetVolumeStatsMethod(), this::stats);
  }

  /**
   * Ends the sessions of fenced and deleted disks. Their I/O would wait for a day, and so would
   * their pods. One thread calls this periodically.
   */
  public void cutOffFenced(GrpcEndpoint endpoint) {
    Map<String, Integer> before = Map.copyOf(roundsWithoutTarget);
    roundsWithoutTarget.clear();
    for (HostDisks.Disk disk : disks.all()) {
      if (!disk.isUp()) {
        int rounds = before.getOrDefault(disk.key(), 0) + 1;
        try {
          if (endpoint.exclusively(
                  disk.key(), () -> cutOffIfFenced(disk.key(), rounds >= ROUNDS_UNTIL_DELETED))
              == Admission.NO_TARGET) {
            roundsWithoutTarget.put(disk.key(), rounds);
          }
        } catch (CsiException | HostFailure refusal) {
          roundsWithoutTarget.put(disk.key(), rounds - 1);
          LOG.info(
              "The session to {} is looked at again later: {}",
              disk.target(),
              refusal.getMessage());
        }
      }
    }
  }

  /**
   * A disk that is only unreachable keeps its session: its cached writes must still arrive.
   *
   * @param isMissingFinal whether a missing target counts as a fence
   */
  private Admission cutOffIfFenced(String diskKey, boolean isMissingFinal) {
    HostDisks.Disk disk = disks.find(diskKey).orElse(null);
    Admission admission =
        disk == null || disk.isUp() ? Admission.POSSIBLE : TargetQueries.admission(disk);
    if (disk != null
        && (admission == Admission.FENCED
            || (admission == Admission.NO_TARGET && isMissingFinal))) {
      LOG.warn(
          "{} was {}; its waiting I/O fails now",
          disk.target(),
          admission == Admission.FENCED ? "detached from this node" : "deleted");
      disks.cutOff(disk);
    }
    return admission;
  }

  private Csi.Empty stage(Csi.NodeStageRequest request) {
    String diskKey = keyOf(request.getVolumeId());
    String point = path(request.getStagingTargetPath(), "staging path");
    VolumeUse use = VolumeUse.of(request.getVolumeCapability());
    Login login = PublishContext.login(request.getPublishContextMap());
    String secret = secret(request.getVolumeId(), login);
    // The cache and mount of an earlier attachment are out of date.
    disks
        .find(diskKey)
        .filter(earlier -> !earlier.initiator().equals(login.initiator()))
        .ifPresent(
            earlier -> {
              if (TargetQueries.admission(earlier) != Admission.FENCED) {
                throw CsiException.precondition(
                    "this node still uses the volume as "
                        + earlier.initiator()
                        + ", which isn't known to be fenced");
              }
              disks.cutOff(earlier);
            });
    if (disks.find(diskKey).isEmpty()) {
      mounts.unmount(point);
    }
    HostDisks.Disk disk = disks.connect(diskKey, login, secret);
    if (use.isBlock()) {
      // From now on the disk holds a workload's data, whatever an earlier call began.
      fileSystems.forget(diskKey);
    } else {
      if (mounts.at(point).filter(mount -> mounts.shows(mount, disk)).isEmpty()) {
        mounts.unmount(point);
        fileSystems.mount(
            disk,
            login,
            secret,
            new FileSystems.Wish(use.fileSystem(), use.mountFlags(), use.isReadOnly()),
            point);
      }
      // A clone may be larger than its origin.
      fileSystems.grow(disk, staged(disk, point));
    }
    return IdentityService.EMPTY;
  }

  private Csi.Empty unstage(Csi.NodePathRequest request) {
    String diskKey = keyOf(request.getVolumeId());
    String point = path(request.getPath(), "staging path");
    if (cutOffIfFenced(diskKey, false) == Admission.NO_TARGET) {
      throw CsiException.unavailable(
          "the servers have no target for volume '"
              + request.getVolumeId()
              + "'; if that lasts for two minutes, it counts as deleted and is unstaged");
    }
    disks.find(diskKey).ifPresent(disk -> mounts.flush(point, disk));
    mounts.unmount(point);
    if (disks.find(diskKey).filter(mounts::isMounted).isPresent()) {
      throw CsiException.precondition(
          "volume '" + request.getVolumeId() + "' is still mounted elsewhere on this node");
    }
    disks.find(diskKey).ifPresent(readOnlyDevices::removeUnused);
    disks.find(diskKey).ifPresent(fileSystems::undoInterruptedFormat);
    disks.disconnect(diskKey);
    fileSystems.forget(diskKey);
    return IdentityService.EMPTY;
  }

  private Csi.Empty publish(Csi.NodePublishRequest request) {
    String diskKey = keyOf(request.getVolumeId());
    String target = path(request.getTargetPath(), "target path");
    VolumeUse use = VolumeUse.of(request.getVolumeCapability());
    String point = path(request.getStagingTargetPath(), "staging path");
    HostDisks.Disk disk =
        disks
            .find(diskKey)
            .orElseThrow(
                () ->
                    CsiException.precondition(
                        "volume '" + request.getVolumeId() + "' is not staged at this node"));
    // Without this check, a pod could write into the empty directory on the node's own disk.
    boolean isReadOnly =
        request.getReadonly()
            || use.isReadOnly()
            || (!use.isBlock() && staged(disk, point).isReadOnly());
    String source = use.isBlock() ? disk.path() : staged(disk, point).point();
    Optional<Mounts.Mount> present = mounts.at(target).filter(mount -> mounts.shows(mount, disk));
    if (present.isEmpty()) {
      if (use.isForOnePod() && mounts.count(disk) > (use.isBlock() ? 0 : 1)) {
        throw CsiException.precondition(
            "volume '" + request.getVolumeId() + "' is ReadWriteOncePod, and another pod has it");
      }
      mounts.unmount(target);
      host.run(
          "mkdir",
          "-p",
          "--",
          use.isBlock() ? String.valueOf(Path.of(target).getParent()) : target);
      if (use.isBlock()) {
        host.run("touch", "--", target);
      }
      boolean isDiskWritable = use.isBlock() && !use.isReadOnly();
      mounts.bind(
          isReadOnly && isDiskWritable ? readOnlyDevices.create(disk) : source, target, isReadOnly);
    } else if (present.get().isReadOnly() != isReadOnly) {
      throw CsiException.exists(target + " is published in another mode");
    }
    return IdentityService.EMPTY;
  }

  private Csi.Empty unpublish(Csi.NodePathRequest request) {
    String diskKey = keyOf(request.getVolumeId());
    String target = path(request.getPath(), "target path");
    mounts.unmount(target);
    disks.find(diskKey).ifPresent(readOnlyDevices::removeUnused);
    host.run("rm", "--force", "--dir", "--", target);
    return IdentityService.EMPTY;
  }

  private Csi.NodeExpandResponse expand(Csi.NodeExpandRequest request) {
    HostDisks.Disk disk = mountedAt(request.getVolumeId(), request.getVolumePath());
    disks.rescan(disk);
    KernelWait.until(
        "the disk to grow", () -> sizeOf(disk) >= request.getCapacityRange().getRequiredBytes());
    readOnlyDevices.resize(disk);
    // The pod's own mount may be read-only.
    mounts
        .at(
            request.getStagingTargetPath().isEmpty()
                ? request.getVolumePath()
                : request.getStagingTargetPath())
        .filter(mount -> mount.root().equals("/") && mounts.shows(mount, disk))
        .ifPresent(mount -> fileSystems.grow(disk, mount));
    return Csi.NodeExpandResponse.newBuilder().setCapacityBytes(sizeOf(disk)).build();
  }

  private Csi.VolumeStats stats(Csi.NodePathRequest request) {
    HostDisks.Disk disk = mountedAt(request.getVolumeId(), request.getPath());
    if (mounts.at(request.getPath()).filter(mount -> mount.root().equals("/")).isEmpty()) {
      return Csi.VolumeStats.newBuilder()
          .addUsage(Csi.VolumeUsage.newBuilder().setUnit(BYTES).setTotal(sizeOf(disk)))
          .build();
    }
    long[] numbers =
        Stream.of(
                host.run(
                        "stat",
                        "--file-system",
                        "--format=%S %b %f %a %c %d",
                        "--",
                        request.getPath())
                    .strip()
                    .split(" "))
            .mapToLong(Long::parseLong)
            .toArray();
    long block = numbers[0];
    return Csi.VolumeStats.newBuilder()
        .addUsage(usage(BYTES, block * numbers[1], block * numbers[2], block * numbers[3]))
        .addUsage(usage(INODES, numbers[4], numbers[5], numbers[5]))
        .build();
  }

  private static Csi.VolumeUsage usage(int unit, long total, long free, long available) {
    return Csi.VolumeUsage.newBuilder()
        .setUnit(unit)
        .setTotal(total)
        .setUsed(total - free)
        .setAvailable(available)
        .build();
  }

  private HostDisks.Disk mountedAt(String volume, String path) {
    String diskKey = keyOf(volume);
    CsiException.require(path, "volume path");
    return disks
        .find(diskKey)
        .filter(
            disk ->
                path.startsWith("/")
                    && mounts.at(path).filter(mount -> mounts.shows(mount, disk)).isPresent())
        .orElseThrow(
            () -> CsiException.notFound("volume '" + volume + "' is not mounted at " + path));
  }

  private Mounts.Mount staged(HostDisks.Disk disk, String point) {
    return mounts
        .at(point)
        .filter(mount -> mounts.shows(mount, disk))
        .orElseThrow(
            () -> CsiException.precondition(disk.target() + " is not mounted at " + point));
  }

  private long sizeOf(HostDisks.Disk disk) {
    return SECTOR_BYTES
        * host.read("/sys/class/block/" + disk.device() + "/size").map(Long::parseLong).orElse(0L);
  }

  private String secret(String volume, Login login) {
    return login.chapUser().isEmpty()
        ? ""
        : key.orElseThrow(
                () ->
                    CsiException.precondition(
                        "the controller uses CHAP, and this node has no key; give both the same --chap-key-file"))
            .secret(volume, name);
  }

  private static String keyOf(String volume) {
    return HostDisks.keyOf(CsiException.require(volume, "volume id"));
  }

  private static String path(String path, String field) {
    if (!CsiException.require(path, field).matches("/.*[^/].*")) {
      throw CsiException.invalid("the " + field + " is not absolute");
    }
    return path;
  }
}
