package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerException.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls between server a, which asks, and server b, when they are of different versions. */
@Tag("S12")
@Timeout(120)
class MixedVersionsTest {

  private static final int OLDEST = PeerVersions.OLDEST;
  private static final int NEXT = OLDEST + 1;
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final PeerSecurity SECURITY =
      PeerSecurity.of("the secret of the cluster".getBytes(StandardCharsets.UTF_8));
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());

  @AfterEach
  void stop() throws Exception {
    loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).await(20, TimeUnit.SECONDS);
  }

  /** Calls from a to b, which answers {@code echo}, {@code no}, {@code broken} and {@code new}. */
  private PeerCalls calls(int newestOfA, int newestOfB) throws Exception {
    PeerServer server =
        new PeerServer(
            B,
            SECURITY,
            PeerLimits.DEFAULT,
            Lanes.NONE,
            loops,
            NioServerSocketChannel.class,
            TestServing.ofPublished(),
            new PeerVersions(newestOfB == NEXT ? OLDEST : 1, newestOfB));
    InetSocketAddress address =
        server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    EventLoop loop = loops.next();
    PeerLinks links =
        new PeerLinks(
            A,
            SECURITY,
            PeerLimits.DEFAULT,
            Lanes.NONE,
            NioSocketChannel.class,
            peer -> Optional.of(address),
            new PeerVersions(newestOfA == NEXT ? OLDEST : 1, newestOfA));
    CallLinks calls = new CallLinks(server, links, loop);
    calls.serve("echo", (from, request) -> CompletableFuture.completedFuture(request));
    calls.serve(
        "no",
        (from, request) ->
            CompletableFuture.failedFuture(new PeerException(Reason.UNREACHABLE, "not today")));
    calls.serve(
        "broken",
        (from, request) -> CompletableFuture.failedFuture(new IllegalStateException("broken")));
    calls.since(NEXT).serve("new", (from, request) -> CompletableFuture.completedFuture(request));
    return calls;
  }

  private static String ask(PeerCalls calls, String topic) throws Exception {
    try {
      byte[] answer =
          calls
              .call(B, topic, "request".getBytes(StandardCharsets.UTF_8), LIMIT)
              .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      return new String(answer, StandardCharsets.UTF_8);
    } catch (ExecutionException e) {
      PeerException why = (PeerException) e.getCause();
      return why.reason() + ": " + why.getMessage();
    }
  }

  @ParameterizedTest
  @CsvSource({OLDEST + ", " + NEXT, NEXT + ", " + OLDEST, NEXT + ", " + NEXT})
  @ExpectedFault("IllegalStateException: broken")
  void commonTopicsAreAnsweredBetweenAnyTwoVersions(int newestOfA, int newestOfB) throws Exception {
    PeerCalls calls = calls(newestOfA, newestOfB);
    assertThat(ask(calls, "echo")).isEqualTo("request");
    assertThat(ask(calls, "no")).isEqualTo("REFUSED: not today");
    assertThat(ask(calls, "other"))
        .isEqualTo("UNKNOWN_TOPIC: server b has no answer to other; it may still be starting");
    assertThat(ask(calls, "broken")).isEqualTo("FAILED: java.lang.IllegalStateException: broken");
  }

  @Test
  void aNewTopicIsAnsweredOnceBothServersHaveItsVersion() throws Exception {
    assertThat(ask(calls(NEXT, NEXT).since(NEXT), "new")).isEqualTo("request");
  }

  @Test
  void aServerThatIsTooOldIsNotAskedAndTheMessageSaysToUpgradeIt() throws Exception {
    assertThat(ask(calls(NEXT, OLDEST).since(NEXT), "new"))
        .isEqualTo("OLDER_VERSION: server b has an older version than server a; upgrade it first");
  }

  @Test
  void aServerThatIsTooOldIsRefusedAndToldToBeUpgraded() throws Exception {
    assertThat(ask(calls(OLDEST, NEXT), "new"))
        .isEqualTo("OLDER_VERSION: server a has an older version than server b; upgrade it first");
  }

  @Test
  void aServerFromBeforeThePreviousReleaseHearsWhatToInstall() throws Exception {
    assertThat(ask(calls(OLDEST - 1, NEXT), "echo"))
        .startsWith("UNREACHABLE: ")
        .contains("server a runs a release before 0.8", "install 0.8 on every server first");
  }
}
