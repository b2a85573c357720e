package io.sandrift.acceptance.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import io.sandrift.deploy.csi.proto.ControllerGrpc;
import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.IdentityService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Calls a CSI driver over its socket, as kubelet and the sidecars do. */
final class CsiClient implements AutoCloseable {

  static final int WRITER = 1;
  static final int READERS = 3;
  static final int WRITERS = 5;
  static final int ONE_POD = 6;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final ManagedChannel channel;

  CsiClient(Path socket) {
    channel =
        NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
            .channelType(EpollDomainSocketChannel.class, DomainSocketAddress.class)
            .eventLoopGroup(loop)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  static Csi.VolumeCapability mount(String type, int mode) {
    return Csi.VolumeCapability.newBuilder()
        .setMount(Csi.MountVolume.newBuilder().setFsType(type))
        .setAccessMode(Csi.AccessMode.newBuilder().setMode(mode))
        .build();
  }

  static Csi.VolumeCapability block(int mode) {
    return Csi.VolumeCapability.newBuilder()
        .setBlock(Csi.Empty.getDefaultInstance())
        .setAccessMode(Csi.AccessMode.newBuilder().setMode(mode))
        .build();
  }

  static Csi.CapacityRange atLeast(long bytes) {
    return Csi.CapacityRange.newBuilder().setRequiredBytes(bytes).build();
  }

  static Csi.CreateVolumeRequest.Builder claim(String name, long bytes, Csi.VolumeCapability use) {
    return Csi.CreateVolumeRequest.newBuilder()
        .setName(name)
        .setCapacityRange(atLeast(bytes))
        .addVolumeCapabilities(use);
  }

  static Csi.VolumeContentSource fromSnapshot(String id) {
    return Csi.VolumeContentSource.newBuilder()
        .setSnapshot(Csi.SnapshotSource.newBuilder().setSnapshotId(id))
        .build();
  }

  static Csi.PublishVolumeRequest attachment(String volume, String host, Csi.VolumeCapability use) {
    return Csi.PublishVolumeRequest.newBuilder()
        .setVolumeId(volume)
        .setNodeId(IdentityService.nodeId(host))
        .setVolumeCapability(use)
        .build();
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.blockingUnaryCall(channel, method, options(), request);
  }

  /** Every change may be repeated, and gives the same answer. */
  <Q, A> A twice(MethodDescriptor<Q, A> method, Q request) {
    A answer = call(method, request);
    assertThat(call(method, request)).isEqualTo(answer);
    return answer;
  }

  <Q, A> List<A> stream(MethodDescriptor<Q, A> method, Q request) {
    List<A> answers = new ArrayList<>();
    ClientCalls.blockingServerStreamingCall(channel, method, options(), request)
        .forEachRemaining(answers::add);
    return answers;
  }

  <Q> void refuses(MethodDescriptor<Q, ?> method, Q request, Status.Code code, String words) {
    assertThatThrownBy(() -> call(method, request))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageStartingWith(code.name())
        .hasMessageContaining(words);
  }

  String create(Csi.CreateVolumeRequest.Builder claim) {
    return twice(ControllerGrpc.getCreateVolumeMethod(), claim.build()).getVolume().getVolumeId();
  }

  void delete(String volume) {
    twice(
        ControllerGrpc.getDeleteVolumeMethod(),
        Csi.VolumeRequest.newBuilder().setVolumeId(volume).build());
  }

  String snapshot(String volume, String name) {
    return twice(
            ControllerGrpc.getCreateSnapshotMethod(),
            Csi.CreateSnapshotRequest.newBuilder().setSourceVolumeId(volume).setName(name).build())
        .getSnapshot()
        .getSnapshotId();
  }

  Map<String, String> attach(String volume, String host, Csi.VolumeCapability use) {
    return twice(ControllerGrpc.getControllerPublishVolumeMethod(), attachment(volume, host, use))
        .getPublishContextMap();
  }

  void detach(String volume, String host) {
    twice(
        ControllerGrpc.getControllerUnpublishVolumeMethod(),
        Csi.UnpublishVolumeRequest.newBuilder()
            .setVolumeId(volume)
            .setNodeId(IdentityService.nodeId(host))
            .build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static CallOptions options() {
    return CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(120, TimeUnit.SECONDS);
  }
}
