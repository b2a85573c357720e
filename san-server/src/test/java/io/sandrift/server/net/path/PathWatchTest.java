package io.sandrift.server.net.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

class PathWatchTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  @Test
  void theLogTellsThatAServerWithANameIsNotPinged() {
    Logger logger = (Logger) LoggerFactory.getLogger(PathWatch.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try (PathWatch watch = new PathWatch(new ServerId("a"), ENSEMBLE.client(), true)) {
      watch.start(new NamedPeer(), () -> {}).wake();

      await()
          .untilAsserted(
              () ->
                  assertThat(log.list)
                      .extracting(ILoggingEvent::getFormattedMessage)
                      .anyMatch(line -> line.contains("b.invalid isn't watched: it is a name")));
    } finally {
      logger.detachAppender(log);
    }
  }

  private static final class NamedPeer implements PathWatch.Surroundings {
    @Override
    public Map<ServerId, PathWatch.Addresses> servers() {
      return Map.of(new ServerId("b"), new PathWatch.Addresses("b.invalid", List.of()));
    }

    @Override
    public boolean isRemoved(ServerId server) {
      return false;
    }

    @Override
    public Set<String> hosts() {
      return Set.of();
    }

    @Override
    public Map<ServerId, PathFault> splits() {
      return Map.of();
    }

    @Override
    public boolean standsAside() {
      return false;
    }
  }
}
