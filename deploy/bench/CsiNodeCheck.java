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
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.Calls;
import io.sandrift.deploy.csi.wire.Identity;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes kubelet's and the sidecars' calls for {@code kernel-initiator}, each of them twice. Its arguments
 * are the controller's socket, the guest's address, and kinds of volumes such as xfs-multipath.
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
      check.run(kind.split("-")[0], kind.endsWith("-multipath"));
    }
  }

  private void run(String type, boolean isMultipath) throws IOException {
    boolean isBlock = type.equals("block");
    String file = isBlock ? POD : POD + "/file";
    Csi.VolumeCapability.Builder capability =
        Csi.VolumeCapability.newBuilder().setAccessMode(Csi.AccessMode.newBuilder().setMode(1));
    use =
        (isBlock
                ? capability.setBlock(Identity.EMPTY)
                : capability.setMount(Csi.MountVolume.newBuilder().setFsType(type)))
            .build();
    volume =
        twice(
                controller,
                Calls.CREATE_VOLUME,
                Csi.CreateVolumeRequest.newBuilder()
                    .setName(type + "-" + System.nanoTime())
                    .setCapacityRange(size(320))
                    .addVolumeCapabilities(use)
                    .putParameters("multipath", "" + isMultipath)
                    .build())
            .getVolume()
            .getVolumeId();

    publish();
    shell(
        "test $(iscsiadm -m session | wc -l) = "
            + (isMultipath ? "2; findmnt " + POD + " | grep mapper" : "1"));
    shell("printf synced | dd of=" + file + " conv=fsync,notrunc; sync");
    System.out.println("ok  " + type + ": staged and published");

    twice(
        controller,
        Calls.EXPAND_VOLUME,
        Csi.ExpandVolumeRequest.newBuilder()
            .setVolumeId(volume)
            .setCapacityRange(size(1024))
            .build());
    twice(
        node,
        Calls.NODE_EXPAND,
        Csi.NodeExpandRequest.newBuilder()
            .setVolumeId(volume)
            .setVolumePath(POD)
            .setStagingTargetPath(STAGE)
            .setCapacityRange(size(1024))
            .build());
    long total = twice(node, Calls.STATS, at(POD)).getUsage(0).getTotal();
    if (total < 900 * MIB) {
      throw new IOException("the pod sees only " + total + " bytes");
    }
    System.out.println("ok  " + type + ": grown while mounted");

    detach();
    long fenced = System.nanoTime();
    shell("! printf FENCED | timeout 150 dd of=" + file + " conv=fsync,notrunc");
    remove();
    System.out.printf(
        "ok  %s: a fenced write has failed, and the disk is unstaged after %d s%n",
        type, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - fenced));

    publish();
    shell("test $(head -c 6 " + file + ") = synced");
    remove();
    twice(
        controller,
        Calls.DELETE_VOLUME,
        Csi.VolumeRequest.newBuilder().setVolumeId(volume).build());
    System.out.println(
        "ok  " + type + ": the next attachment has the synced data, and leaves nothing behind");
  }

  private void publish() {
    Map<String, String> context =
        twice(
                controller,
                Calls.ATTACH,
                Csi.PublishVolumeRequest.newBuilder()
                    .setVolumeId(volume)
                    .setNodeId(Identity.nodeId("guest"))
                    .setVolumeCapability(use)
                    .build())
            .getPublishContextMap();
    twice(
        node,
        Calls.STAGE,
        Csi.NodeStageRequest.newBuilder()
            .setVolumeId(volume)
            .putAllPublishContext(context)
            .setStagingTargetPath(STAGE)
            .setVolumeCapability(use)
            .build());
    twice(
        node,
        Calls.PUBLISH,
        Csi.NodePublishRequest.newBuilder()
            .setVolumeId(volume)
            .setStagingTargetPath(STAGE)
            .setTargetPath(POD)
            .setVolumeCapability(use)
            .build());
  }

  private void remove() throws IOException {
    twice(node, Calls.UNPUBLISH, at(POD));
    twice(node, Calls.UNSTAGE, at(STAGE));
    detach();
    shell(
        "test -z \"$(ls /sys/class/iscsi_session; grep /mnt/ /proc/mounts; multipath -l; find /etc/iscsi -path '*sandrift*')\"");
  }

  private void detach() {
    twice(
        controller,
        Calls.DETACH,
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
        if (!e.getMessage().matches("ABORTED.*|.*the driver dies.*")) {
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
