import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.deploy.csi.proto.ControllerGrpc;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.proto.NodeGrpc;
import io.sandrift.deploy.csi.wire.IdentityService;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes kubelet's and the sidecars' calls for {@code kernel-initiator}, each of them twice. Its arguments
 * are the controller's socket, the guest's address, and checks: full, deleted, or a
 * kind of volume such as xfs-multipath.
 */
final class CsiNodeCheck {

  private static final long MIB = 1 << 20;
  private static final String STAGE = "/mnt/stage";
  private static final String POD = "/mnt/pod";

  private final ManagedChannel controller;
  private final ManagedChannel node;
  private final String guest;
  private String volume = "";
  private Csi.VolumeCapability use = Csi.VolumeCapability.getDefaultInstance();

  private CsiNodeCheck(String socket, String guest) {
    this.guest = guest;
    node = NettyChannelBuilder.forAddress(guest, 9000).usePlaintext().build();
    controller =
        NettyChannelBuilder.forAddress(new DomainSocketAddress(socket))
            .channelType(EpollDomainSocketChannel.class, DomainSocketAddress.class)
            .eventLoopGroup(
                new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("controller", true), EpollIoHandler.newFactory()))
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  public static void main(String[] arguments) throws IOException {
    CsiNodeCheck check = new CsiNodeCheck(arguments[0], arguments[1]);
    for (String kind : List.of(arguments).subList(2, arguments.length)) {
      switch (kind) {
        case "full" -> check.fillCluster();
        case "deleted" -> check.deleteByForce();
        default -> check.run(kind.split("-")[0], kind.endsWith("-multipath"));
      }
    }
  }

  /** Makes a volume, which the following calls are about. */
  private void create(String type, boolean isMultipath, long mebibytes) {
    Csi.VolumeCapability.Builder capability =
        Csi.VolumeCapability.newBuilder().setAccessMode(Csi.AccessMode.newBuilder().setMode(1));
    use =
        (type.equals("block")
                ? capability.setBlock(IdentityService.EMPTY)
                : capability.setMount(Csi.MountVolume.newBuilder().setFsType(type)))
            .build();
    volume =
        twice(
                controller,
                ControllerGrpc.getCreateVolumeMethod(),
                Csi.CreateVolumeRequest.newBuilder()
                    .setName(type + "-" + System.nanoTime())
                    .setCapacityRange(size(mebibytes))
                    .addVolumeCapabilities(use)
                    .putParameters("multipath", "" + isMultipath)
                    .build())
            .getVolume()
            .getVolumeId();
  }

  private void run(String type, boolean isMultipath) throws IOException {
    String file = type.equals("block") ? POD : POD + "/file";
    create(type, isMultipath, 320);
    publish();
    shell(
        "test $(iscsiadm -m session | wc -l) = "
            + (isMultipath ? "2; findmnt " + POD + " | grep mapper" : "1"));
    shell("printf synced | dd of=" + file + " conv=fsync,notrunc; sync");
    System.out.println("ok  " + type + ": staged and published");

    twice(
        controller,
        ControllerGrpc.getControllerExpandVolumeMethod(),
        Csi.ExpandVolumeRequest.newBuilder()
            .setVolumeId(volume)
            .setCapacityRange(size(1024))
            .build());
    twice(
        node,
        NodeGrpc.getNodeExpandVolumeMethod(),
        Csi.NodeExpandRequest.newBuilder()
            .setVolumeId(volume)
            .setVolumePath(POD)
            .setStagingTargetPath(STAGE)
            .setCapacityRange(size(1024))
            .build());
    long total = twice(node, NodeGrpc.getNodeGetVolumeStatsMethod(), at(POD)).getUsage(0).getTotal();
    if (total < 900 * MIB) {
      throw new IOException("the pod sees only " + total + " bytes");
    }
    System.out.println("ok  " + type + ": grown while mounted");

    detach();
    long fenced = System.nanoTime();
    // The write must fail before multipathd would give up by itself; a timeout has the status 124.
    shell("printf FENCED | timeout 120 dd of=" + file + " conv=fsync,notrunc || s=$?; test $s = 1");
    remove();
    System.out.printf(
        "ok  %s: a fenced write has failed, and the disk is unstaged after %d s%n",
        type, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - fenced));

    publish();
    shell("test $(head -c 6 " + file + ") = synced");
    remove();
    delete();
    System.out.println(
        "ok  " + type + ": the next attachment has the synced data, and leaves nothing behind");
  }

  private void fillCluster() throws IOException {
    create("ext4", false, 320);
    String unused = volume;
    create("ext4", false, 1024);
    String filled = volume;
    publish();
    shell("cd " + POD + "; printf before >file; sync; ! dd if=/dev/urandom of=more bs=1M count=900 oflag=direct");
    shell("cd " + POD + "; printf synced | dd of=file conv=fsync,notrunc; test $(dd if=file iflag=direct status=none) = synced");
    System.out.println("ok  full: a mounted volume is read and overwritten");
    shell("sleep 15"); // for the servers' reports
    refused(() -> create("ext4", false, 320), "the Sandrift cluster is full");
    remove();
    volume = unused;
    refused(this::publish, "sandrift cluster capacity");
    volume = filled;
    delete();
    volume = unused;
    shell("sleep 15");
    publish();
    remove();
    delete();
    System.out.println("ok  full: the refused volume is formatted once another is deleted");
  }

  private void deleteByForce() throws IOException {
    create("ext4", false, 320);
    publish();
    shell("echo cached >" + POD + "/file");
    shell("curl -fsS -X DELETE --cacert /media/authority.pem -H \"Authorization: Bearer $(cat /media/k8s.token)\" '"
        + "https://192.0.2.100:8480/v1/volumes/" + volume + "?disconnect=true'");
    shell("while grep -q LOGGED_IN /sys/class/iscsi_session/*/state; do sleep 1; done");
    remove();
    System.out.println("ok  a volume that was deleted by force is unstaged");
  }

  private static void refused(Runnable call, String words) throws IOException {
    try {
      call.run();
    } catch (StatusRuntimeException e) {
      if (!e.getMessage().contains(words)) {
        throw e;
      }
      System.out.println("ok  refused: " + e.getMessage());
      return;
    }
    throw new IOException("a call has succeeded, instead of saying: " + words);
  }

  private void delete() {
    twice(
        controller,
        ControllerGrpc.getDeleteVolumeMethod(),
        Csi.VolumeRequest.newBuilder().setVolumeId(volume).build());
  }

  private void publish() {
    Map<String, String> context =
        twice(
                controller,
                ControllerGrpc.getControllerPublishVolumeMethod(),
                Csi.PublishVolumeRequest.newBuilder()
                    .setVolumeId(volume)
                    .setNodeId(IdentityService.nodeId("guest"))
                    .setVolumeCapability(use)
                    .build())
            .getPublishContextMap();
    twice(
        node,
        NodeGrpc.getNodeStageVolumeMethod(),
        Csi.NodeStageRequest.newBuilder()
            .setVolumeId(volume)
            .putAllPublishContext(context)
            .setStagingTargetPath(STAGE)
            .setVolumeCapability(use)
            .build());
    twice(
        node,
        NodeGrpc.getNodePublishVolumeMethod(),
        Csi.NodePublishRequest.newBuilder()
            .setVolumeId(volume)
            .setStagingTargetPath(STAGE)
            .setTargetPath(POD)
            .setVolumeCapability(use)
            .build());
  }

  private void remove() throws IOException {
    twice(node, NodeGrpc.getNodeUnpublishVolumeMethod(), at(POD));
    twice(node, NodeGrpc.getNodeUnstageVolumeMethod(), at(STAGE));
    detach();
    shell(
        "test -z \"$(ls /sys/class/iscsi_session; grep /mnt/ /proc/mounts; multipath -l; find /etc/iscsi -path '*sandrift*')\"");
  }

  private void detach() {
    twice(
        controller,
        ControllerGrpc.getControllerUnpublishVolumeMethod(),
        Csi.UnpublishVolumeRequest.newBuilder().setVolumeId(volume).build());
  }

  private Csi.NodePathRequest at(String path) {
    return Csi.NodePathRequest.newBuilder().setVolumeId(volume).setPath(path).build();
  }

  private static Csi.CapacityRange size(long mebibytes) {
    return Csi.CapacityRange.newBuilder().setRequiredBytes(mebibytes * MIB).build();
  }

  private static <Q, A> A twice(ManagedChannel channel, MethodDescriptor<Q, A> method, Q request) {
    call(channel, method, request);
    return call(channel, method, request);
  }

  /** Repeats a call that {@link DyingNode} has died in, or that meets the search for fences. */
  private static <Q, A> A call(ManagedChannel channel, MethodDescriptor<Q, A> method, Q request) {
    CallOptions options =
        CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(10, TimeUnit.MINUTES);
    while (true) {
      try {
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
      } catch (StatusRuntimeException e) {
        if (!e.getMessage().matches("ABORTED.*|.*(the driver dies|counts as deleted).*")) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
      }
    }
  }

  private void shell(String commands) throws IOException {
    try (Socket socket = new Socket(guest, 23)) {
      socket
          .getOutputStream()
          .write(
              ("(set -e; " + commands + ") </dev/null 2>&1; echo status $?; exit\n")
                  .getBytes(StandardCharsets.UTF_8));
      String output = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!output.endsWith("status 0\n")) {
        throw new IOException(commands + ": " + output);
      }
    }
  }
}
