package io.sandrift.server.net;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/**
 * An eventfd among a loop's sockets, which ends with the loop. It is edge-triggered, so nobody
 * needs to read it. Safe for all threads.
 */
final class LoopSignal implements EpollIoHandle {
  private final FileDescriptor event = Native.newEventFd();
  private final Queue<BooleanSupplier> listeners = new ConcurrentLinkedQueue<>();

  static LoopSignal on(IoEventLoop loop) {
    LoopSignal signal = new LoopSignal();
    Future<IoRegistration> registered = loop.register(signal);
    registered.addListener(
        done -> registered.getNow().submit(EpollIoOps.EPOLLIN.with(EpollIoOps.EPOLLET)));
    return signal;
  }

  /** Adds a listener, and returns the descriptor. */
  int listen(BooleanSupplier listener) {
    listeners.add(listener);
    return event.intValue();
  }

  @Override
  public FileDescriptor fd() {
    return event;
  }

  @Override
  public void handle(IoRegistration registration, IoEvent ready) {
    listeners.removeIf(listener -> !listener.getAsBoolean());
  }

  @Override
  public void close() throws IOException {
    event.close();
  }
}
