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

/**
 * An eventfd that is registered with an event loop, so that signalling it runs a task there. It is
 * closed with the loop. It is edge-triggered, so nobody needs to read it.
 */
final class LoopSignal implements EpollIoHandle {
  private final FileDescriptor event = Native.newEventFd();
  private final Runnable task;

  private LoopSignal(Runnable task) {
    this.task = task;
  }

  /** Has a loop run the task after each signal, and returns the descriptor. */
  static int open(IoEventLoop loop, Runnable task) {
    LoopSignal signal = new LoopSignal(task);
    Future<IoRegistration> registered = loop.register(signal);
    registered.addListener(
        done -> registered.getNow().submit(EpollIoOps.EPOLLIN.with(EpollIoOps.EPOLLET)));
    return signal.event.intValue();
  }

  @Override
  public FileDescriptor fd() {
    return event;
  }

  @Override
  public void handle(IoRegistration registration, IoEvent ready) {
    task.run();
  }

  @Override
  public void close() throws IOException {
    event.close();
  }
}
