package io.sandrift.acceptance;

import io.sandrift.load.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A proxy to a local port that can be cut, for all its clients or only some. Nothing passes a cut
 * in either direction.
 */
public final class CuttableProxy implements AutoCloseable {

  private volatile Supplier<InetSocketAddress> target;
  private final InetAddress from;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** The first bytes received on each connection, by its client's socket. */
  private final Map<Socket, String> greetings = new ConcurrentHashMap<>();

  private volatile boolean isCut;
  private volatile Duration delay = Duration.ZERO;
  private final Set<String> unwanted = ConcurrentHashMap.newKeySet();
  private final Set<String> stalled = ConcurrentHashMap.newKeySet();

  public CuttableProxy(int target) throws IOException {
    this(target, InetAddress.getLoopbackAddress());
  }

  /**
   * @param from the loopback address that the proxy's outgoing connections come from
   */
  public CuttableProxy(int target, InetAddress from) throws IOException {
    leadTo(target);
    this.from = from;
    this.listener = new ServerSocket(Ports.next(), 50, InetAddress.getLoopbackAddress());
    run("proxy-accept", this::accept);
  }

  /** Forwards to another port from now on. The initial port may be 0, which leads nowhere. */
  public void leadTo(int port) {
    leadTo(() -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /** Looks up the destination for each new connection. */
  public void leadTo(Supplier<InetSocketAddress> address) {
    target = address;
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Closes all connections, and every new connection from now on. */
  public void cut() {
    isCut = true;
    sockets.forEach(CuttableProxy::end);
  }

  /**
   * Cuts only the connections whose first bytes contain this text. Servers send their names in
   * those bytes.
   */
  public void cut(String caller) {
    unwanted.add(caller);
    greetings.forEach(
        (client, greeting) -> {
          if (greeting.contains(caller)) {
            end(client);
          }
        });
  }

  /**
   * Holds back the connections' data, like a pulled cable: neither side is notified, and the data
   * arrive late.
   *
   * @param caller as for {@link #cut(String)}; empty for all
   */
  public synchronized void stall(String caller) {
    stalled.add(caller);
  }

  /** Delays all bytes by the given time. */
  public void delay(Duration time) {
    delay = time;
  }

  private synchronized void awaitPassage(String greeting) throws InterruptedException {
    while (stalled.stream().anyMatch(greeting::contains)) {
      wait();
    }
  }

  /** Lets connections through again. */
  public synchronized void repair() {
    stalled.clear();
    notifyAll();
    isCut = false;
    unwanted.clear();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        lead(listener.accept());
      } catch (IOException e) {
        // The proxy was closed.
      }
    }
  }

  private void lead(Socket client) {
    Socket to = new Socket();
    sockets.add(client);
    sockets.add(to);
    try {
      if (!isCut) {
        to.bind(new InetSocketAddress(from, 0));
        to.connect(target.get(), 5000);
        to.setTcpNoDelay(true);
        client.setTcpNoDelay(true);
        run("proxy-there", () -> copy(client, to, true));
        run("proxy-back", () -> copy(to, client, false));
        if (!isCut) {
          return;
        }
      }
    } catch (IOException e) {
      // The target is down; the client learns that when its connection closes.
    }
    forget(client, to);
  }

  private void copy(Socket from, Socket to, boolean isFirstToSpeak) {
    byte[] buffer = new byte[16 * 1024];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (isFirstToSpeak && !greetings.containsKey(from)) {
          String greeting = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
          greetings.put(from, greeting);
          if (unwanted.stream().anyMatch(greeting::contains)) {
            break;
          }
        }
        awaitPassage(greetings.getOrDefault(isFirstToSpeak ? from : to, ""));
        TimeUnit.NANOSECONDS.sleep(delay.toNanos());
        out.write(buffer, 0, count);
        out.flush();
      }
      awaitPassage(greetings.getOrDefault(isFirstToSpeak ? from : to, ""));
    } catch (IOException | InterruptedException e) {
      // One side has closed, so the other side is closed too.
    }
    forget(from, to);
    greetings.remove(from);
  }

  private void forget(Socket one, Socket other) {
    end(one);
    end(other);
    sockets.remove(one);
    sockets.remove(other);
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new AssertionError("a socket that can't be closed", e);
    }
  }

  private static void run(String name, Runnable action) {
    Thread thread = new Thread(action, name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    sockets.forEach(CuttableProxy::end);
    repair();
  }
}
