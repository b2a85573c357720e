package io.sandrift.server.replication.reconcile;

import static io.sandrift.server.replication.reconcile.ModelPrimary.id;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** When the log advises adding a server. */
class RoomWarningTest {

  private final Logger log = (Logger) LoggerFactory.getLogger(Reconciliation.class);
  private final ListAppender<ILoggingEvent> said = new ListAppender<>();
  private final ModelPrimary primary = new ModelPrimary(2, 0, "a/a");

  @BeforeEach
  void listen() {
    primary.present.remove(id('c'));
    said.start();
    log.addAppender(said);
    log.setLevel(Level.WARN);
  }

  @AfterEach
  void stopListening() {
    log.detachAppender(said);
    log.setLevel(null);
  }

  @Test
  void fullServersAreWarnedOf() {
    primary.full.add(id('b'));
    primary.after(5);
    assertThat(said.list).anyMatch(event -> event.getMessage().contains("add a server"));
  }

  @Test
  void serversThatDoNotAnswerAreNotCalledFull() {
    primary.silent.add(id('b'));
    primary.after(5);
    assertThat(said.list).noneMatch(event -> event.getMessage().contains("add a server"));
  }
}
