package io.sandrift.deploy.csi.wire;

import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.load.fault.FaultHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CSI driver's gRPC server on a Unix socket, with the rules that CSI sets for all its calls:
 *
 * <ul>
 *   <li>Only one call at a time may change a volume or a snapshot; another is aborted.
 *   <li>A handler's exception becomes a gRPC status, and refusals and changes are logged.
 *   <li>A stream of answers waits for a slow caller.
 * </ul>
 *
 * <p>Register all handlers first, and then call {@link #listen}. Handlers run on gRPC's threads,
 * and may block.
 */
public final class GrpcEndpoint implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(GrpcEndpoint.class);
  private static final Duration FLOW_PAUSE = Duration.ofMillis(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
  private final Set<String> busy = ConcurrentHashMap.newKeySet();
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private @Nullable Server server;

  /** Answers a call that changes nothing. */
  public <Q, A> GrpcEndpoint read(MethodDescriptor<Q, A> call, Function<Q, A> answer) {
    return add(
        call,
        ServerCalls.asyncUnaryCall(
            (request, out) -> finish(call, out, () -> out.onNext(answer.apply(request)))));
  }

  /**
   * Answers a call that changes something. Callers repeat a call that takes long, so a second one
   * for the same subject is aborted.
   *
   * @param subject gives the name of the volume or snapshot
   */
  public <Q, A> GrpcEndpoint change(
      MethodDescriptor<Q, A> call, Function<Q, String> subject, Function<Q, A> answer) {
    return read(
        call,
        request -> {
          String name = subject.apply(request);
          A response = exclusively(name, () -> answer.apply(request));
          LOG.info("{} of {} is done", call.getBareMethodName(), name);
          return response;
        });
  }

  /** Answers a call with a stream, no faster than the caller reads it. */
  public <Q, A> GrpcEndpoint stream(
      MethodDescriptor<Q, A> call, BiConsumer<Q, Consumer<A>> answers) {
    return add(
        call,
        ServerCalls.asyncServerStreamingCall(
            (request, out) ->
                finish(
                    call,
                    out,
                    () ->
                        answers.accept(
                            request,
                            answer -> sendWhenReady((ServerCallStreamObserver<A>) out, answer)))));
  }

  /**
   * Works on a subject while no call changes it.
   *
   * @throws CsiException ABORTED if a call does
   */
  public <T> T exclusively(String subject, Supplier<T> work) {
    if (!busy.add(subject)) {
      throw new CsiException(Status.Code.ABORTED, "an earlier call for " + subject + " still runs");
    }
    try {
      return work.get();
    } finally {
      busy.remove(subject);
    }
  }

  /** Begins to listen, and replaces the socket of an earlier process. */
  public GrpcEndpoint listen(Path socket) throws IOException {
    Files.createDirectories(socket.toAbsolutePath().getParent());
    Files.deleteIfExists(socket);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
            .channelType(EpollServerDomainSocketChannel.class)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null);
    services.values().forEach(service -> builder.addService(service.build()));
    server = builder.build().start();
    return this;
  }

  /** Stops the server, after a limited wait for the calls in progress. */
  @Override
  public void close() {
    try {
      if (server != null
          && !server.shutdown().awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        server.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private <Q, A> GrpcEndpoint add(MethodDescriptor<Q, A> call, ServerCallHandler<Q, A> handler) {
    services
        .computeIfAbsent(
            Objects.requireNonNull(call.getServiceName()), ServerServiceDefinition::builder)
        .addMethod(call, handler);
    return this;
  }

  private static <A> void sendWhenReady(ServerCallStreamObserver<A> out, A answer) {
    while (!out.isReady()) {
      if (out.isCancelled()) {
        throw new CsiException(Status.Code.CANCELLED, "the caller has gone");
      }
      LockSupport.parkNanos(FLOW_PAUSE.toNanos());
    }
    out.onNext(answer);
  }

  private static void finish(MethodDescriptor<?, ?> call, StreamObserver<?> out, Runnable work) {
    try {
      work.run();
      out.onCompleted();
    } catch (HostFailure failure) {
      refuse(call, out, CsiException.of(failure));
    } catch (CsiException refusal) {
      refuse(call, out, refusal);
    } catch (RuntimeException e) {
      FaultHandler.report("The call " + call.getBareMethodName(), e);
      out.onError(
          Status.INTERNAL.withDescription(e + "; the driver's log has more").asRuntimeException());
    }
  }

  private static void refuse(
      MethodDescriptor<?, ?> call, StreamObserver<?> out, CsiException refusal) {
    LOG.info(
        "{} is refused with {}: {}",
        call.getBareMethodName(),
        refusal.code(),
        refusal.getMessage());
    out.onError(
        refusal.code().toStatus().withDescription(refusal.getMessage()).asRuntimeException());
  }
}
