package io.sandrift.load.fault;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Passes to the {@link FaultHandler} the exceptions that libraries catch and only log. Netty does
 * that for the tasks and listeners of its event loops, and Curator and ZooKeeper for watchers and
 * callbacks. None of them offers a hook other than its log.
 *
 * <p>It is a Logback filter, and so sees these lines whatever the log's level. Called on any thread
 * that logs.
 */
public final class LibraryFaults extends TurboFilter {

  private static final List<String> LOGGERS =
      List.of("io.netty.", "org.apache.curator.", "org.apache.zookeeper.ClientCnxn");

  /** ZooKeeper's server replaces the JVM's default handler by one that logs this. */
  private static final String THREAD_DIED = "Thread {} died";

  private static final String HANDSHAKE_LISTENER =
      "org.apache.zookeeper.server.NettyServerCnxnFactory$CertificateVerifier";

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      @Nullable Object @Nullable [] arguments,
      @Nullable Throwable thrown) {
    if (!level.isGreaterOrEqual(Level.WARN)) {
      return FilterReply.NEUTRAL;
    }
    Throwable exception = thrown == null ? lastOf(arguments) : thrown;
    if (exception == null) {
      return FilterReply.NEUTRAL;
    }
    if (THREAD_DIED.equals(format)) {
      FaultHandler.threadDied(Thread.currentThread(), exception);
      return FilterReply.DENY;
    }
    if (LOGGERS.stream().anyMatch(logger.getName()::startsWith) && isUnexpected(exception)) {
      FaultHandler.report("A callback on thread " + Thread.currentThread().getName(), exception);
      return FilterReply.DENY;
    }
    return FilterReply.NEUTRAL;
  }

  /** The libraries also log lost connections. An exception of our own has escaped from our code. */
  private static boolean isUnexpected(Throwable exception) {
    return (FaultHandler.isBug(exception) && !isHandshakeWithoutQuorum(exception))
        || FaultHandler.unwrapped(exception).getClass().getName().startsWith("io.sandrift.");
  }

  /**
   * ZooKeeper 3.9 counts a failed TLS handshake in its server's statistics, which it lacks while it
   * has no quorum. Netty closes the connection anyway.
   */
  private static boolean isHandshakeWithoutQuorum(Throwable exception) {
    return exception instanceof NullPointerException
        && FaultHandler.classThatThrew(exception).equals(HANDSHAKE_LISTENER);
  }

  private static @Nullable Throwable lastOf(@Nullable Object @Nullable [] arguments) {
    return arguments != null
            && arguments.length > 0
            && arguments[arguments.length - 1] instanceof Throwable last
        ? last
        : null;
  }
}
