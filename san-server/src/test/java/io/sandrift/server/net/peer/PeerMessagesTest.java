package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.sandrift.load.membership.ServerId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Server a sends to server b, over real connections. Both have the same event loops. */
@Tag("S12")
@Timeout(60)
class PeerMessagesTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final PeerSecurity SECURITY = PeerSecurity.of(new byte[32]);
  private static final Duration SOON = Duration.ofSeconds(30);

  private final EventLoopGroup sessions = oneLoop();
  private final EventLoop session = sessions.next();
  private final EventLoop lane = oneLoop().next();
  private final EventLoopGroup helpers =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
  private final Lanes lanes =
      new Lanes(Map.of(Lanes.REPLICAS, lane), Map.of(Lanes.REPLICAS, helpers));
  private final Set<Optional<EventLoop>> servedBy = ConcurrentHashMap.newKeySet();
  private final PeerServer server =
      new PeerServer(
          B,
          SECURITY,
          PeerLimits.DEFAULT,
          lanes,
          sessions,
          NioServerSocketChannel.class,
          TestServing.ofPublished());
  private volatile CompletableFuture<byte[]> reply = CompletableFuture.completedFuture(new byte[0]);
  private CuttableLink link;
  private PeerLinks links;
  private PeerMessages messages;

  @BeforeEach
  void start() throws Exception {
    link =
        new CuttableLink(server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    links =
        new PeerLinks(
            A,
            SECURITY,
            PeerLimits.DEFAULT,
            lanes,
            NioSocketChannel.class,
            peer -> Optional.of(link.address()));
    messages = new PeerMessages(server, links, lane, "echo");
    messages.serve(
        (from, request) -> {
          request.release();
          servedBy.add(messages.borrowedLoop());
          return reply;
        });
  }

  @AfterEach
  void stop() throws Exception {
    links.close();
    server.close();
    link.close();
    sessions.shutdownGracefully(0, 5, TimeUnit.SECONDS).await();
    helpers.shutdownGracefully(0, 5, TimeUnit.SECONDS).await();
    lane.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).await();
  }

  @Test
  void aSessionsFirstMessageGoesByTheLane() {
    assertThat(lane.inEventLoop(sendFromSession())).isTrue();
  }

  @Test
  void aSessionGetsLaterAnswersOverItsOwnConnection() {
    awaitOwnConnection();

    assertThat(link.connections()).isEqualTo(2);
  }

  @Test
  void eachConnectionIsServedByAnotherHelper() {
    awaitOwnConnection();

    assertThat(servedBy).hasSize(2).allMatch(loop -> helpers.equals(loop.orElseThrow().parent()));
  }

  @Test
  void aSessionsConnectionClosesWithTheLanesConnection() throws Exception {
    awaitOwnConnection();
    PeerConnection own = session.submit(() -> links.toLane(session, lane).find(B)).get();

    lane.execute(() -> links.find(lane, B).close("the peer is silent"));

    await().atMost(SOON).until(() -> session.submit(own::isClosed).get());
  }

  @Test
  @Tag("long")
  void aStalledSessionThreadDoesNotBlameThePeer() {
    awaitOwnConnection();
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CallLinks calls = new CallLinks(server, links, session);
    reply = new CompletableFuture<>();
    // Served while the session's thread reads its sockets, so its timers come next.
    calls.serve(
        "stall",
        (from, request) -> {
          reply.complete(request);
          standStill();
          return reply;
        });

    session.execute(
        () -> messages.send(B, Unpooled.wrappedBuffer(new byte[] {1}), answer::complete));
    calls.call(B, "stall", new byte[0], SOON);

    assertThat(answer.join()).isNotNull();
  }

  private void standStill() {
    long longer = PeerLimits.DEFAULT.silence().toMillis() + 500;
    new CompletableFuture<>().completeOnTimeout(null, longer, TimeUnit.MILLISECONDS).join();
  }

  @Test
  void blockRequestsHaveAnotherConnection() throws Exception {
    awaitOwnConnection();

    assertThat(session.submit(() -> links.find(session, B).isOpen()).get()).isFalse();
  }

  @Test
  void aMessageThatNeedsAFeatureIsNotSentByAnOlderVersion() throws Exception {
    PeerLinks older =
        new PeerLinks(
            A,
            SECURITY,
            PeerLimits.DEFAULT,
            lanes,
            NioSocketChannel.class,
            peer -> Optional.of(link.address()),
            new PeerVersions(PeerVersions.OLDEST, PeerVersions.OLDEST));
    try {
      assertThat(sendUnverifiedCopy(new PeerMessages(server, older, lane, "echo"))).isNull();

      assertThat(lane.submit(() -> older.find(lane, B).isOpen()).get()).isTrue();
      assertThat(servedBy).isEmpty();
    } finally {
      older.close();
    }
  }

  @Test
  void aMessageThatNeedsAFeatureReachesAServerThatHasIt() {
    assertThat(sendUnverifiedCopy(messages)).isNotNull();
  }

  private static byte[] sendUnverifiedCopy(PeerMessages by) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    by.send(B, Feature.UNVERIFIED_COPIES, Unpooled.wrappedBuffer(new byte[] {1}), answer::complete);
    return answer.join();
  }

  private void awaitOwnConnection() {
    await().atMost(SOON).until(() -> session.inEventLoop(sendFromSession()));
  }

  /** Returns the thread that got the answer. */
  private Thread sendFromSession() {
    CompletableFuture<Thread> answered = new CompletableFuture<>();
    session.execute(
        () ->
            messages.send(
                B,
                Unpooled.wrappedBuffer(new byte[] {1}),
                answer -> answered.complete(answer == null ? null : Thread.currentThread())));
    Thread thread = answered.join();
    assertThat(thread).as("the thread of the answer").isNotNull();
    return thread;
  }

  private static EventLoopGroup oneLoop() {
    return new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  }
}
