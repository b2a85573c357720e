package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.sandrift.server.net.ListenerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S12")
@Timeout(60)
class SessionLoopsTest {
  private final CompletableFuture<Void> disk = new CompletableFuture<>();
  private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
  private final List<Socket> hosts = new ArrayList<>();
  private SessionLoops loops;
  private EventLoopGroup acceptLoop;
  private Channel portal;

  @BeforeAll
  static void requireEpoll() {
    assumeTrue(Epoll.isAvailable());
  }

  @BeforeEach
  void listen() throws IOException {
    loops = new SessionLoops(2, EpollIoHandler.newFactory());
    acceptLoop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    portal =
        new ListenerOptions(
                acceptLoop,
                loops,
                EpollServerSocketChannel.class,
                WriteBufferWaterMark.DEFAULT,
                accepted::add)
            .on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "portal", "portal");
    // On another thread, the handler would begin to work only after the first connections.
    portal
        .eventLoop()
        .submit(() -> portal.pipeline().addFirst(loops.acceptor()))
        .syncUninterruptibly();
  }

  @AfterEach
  void stop() throws IOException {
    disk.complete(null);
    for (Socket host : hosts) {
      host.close();
    }
    acceptLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void onlyTheHostsOfABlockedLoopAreDisconnected() throws Exception {
    Channel blocked = accept();
    Channel other = accept();

    blockAndAbandon(blocked.eventLoop());

    assertThat(hosts.get(0).getInputStream().read()).isEqualTo(-1);
    other.writeAndFlush(other.alloc().buffer().writeByte(7));
    assertThat(hosts.get(1).getInputStream().read()).isEqualTo(7);
  }

  @Test
  void newConnectionsAvoidAnAbandonedLoop() throws Exception {
    EventLoop blocked = loops.next();

    blockAndAbandon(blocked);

    assertThat(List.of(accept().eventLoop(), accept().eventLoop())).doesNotContain(blocked);
  }

  @Test
  void aConnectionIsClosedAtOnceWhileAllLoopsAreAbandoned() throws Exception {
    blockAndAbandon(loops.next(), loops.next());

    assertThat(connect().getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void aLoopThatRunsAgainClosesItsOldConnectionsAndGetsNewOnes() throws Exception {
    Channel old = accept();
    blockAndAbandon(old.eventLoop());

    disk.complete(null);

    old.closeFuture().sync();
    assertThat(loops.probe()).isFalse();
    assertThat(List.of(accept().eventLoop(), accept().eventLoop())).contains(old.eventLoop());
  }

  @Test
  void aShortStallIsNoBlock() {
    loops.next().execute(disk::join);

    for (int i = 0; i < SessionLoops.MISSED_PROBES; i++) {
      assertThat(loops.probe()).isFalse();
    }
  }

  private void blockAndAbandon(EventLoop... blocked) {
    List<EventLoop> stuck = List.of(blocked);
    stuck.forEach(loop -> loop.execute(disk::join));
    await()
        .until(
            () -> {
              boolean isBlocked = loops.probe();
              loops.forEach(
                  loop -> {
                    if (!stuck.contains((EventLoop) loop)) {
                      loop.submit(() -> {}).syncUninterruptibly();
                    }
                  });
              return isBlocked;
            });
    loops.abandonBlocked();
  }

  private Socket connect() throws IOException {
    Socket host = new Socket();
    hosts.add(host);
    host.setSoTimeout(30_000);
    host.connect(portal.localAddress());
    return host;
  }

  private Channel accept() throws Exception {
    connect();
    Channel connection = accepted.take();
    portal.eventLoop().submit(() -> {}).sync(); // the portal has finished with it
    return connection;
  }
}
