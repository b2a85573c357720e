package io.sandrift.server.net.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Tag("S12")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostNameResolverTest {

  private static final String NO_ADDRESS = "";

  private volatile CompletableFuture<String> answer = new CompletableFuture<>();
  private final AtomicInteger failures = new AtomicInteger();
  private final HostNameResolver names = new HostNameResolver(this::resolve);

  private InetAddress resolve(String name) throws UnknownHostException {
    String address = answer.join();
    if (address.equals(NO_ADDRESS)) {
      failures.incrementAndGet();
      throw new UnknownHostException(name);
    }
    return InetAddress.getByName(address);
  }

  @AfterEach
  void close() {
    answer.complete("192.0.2.1");
    names.close();
  }

  @Test
  void aSilentNameServerHoldsUpNoRound() {
    assertThat(round()).isEqualTo("b");
  }

  @Test
  void aNameThatMovesIsFollowed() {
    resolveTo("192.0.2.12");

    resolveTo("192.0.2.22");
  }

  @Test
  void aFailedLookUpKeepsTheLastAddress() {
    resolveTo("192.0.2.12");

    failThrice();

    assertThat(round()).isEqualTo("192.0.2.12");
  }

  @Test
  void theAddressOfAServerThatWasAwayIsForgotten() {
    resolveTo("192.0.2.12");

    names.endRound();

    assertThat(round()).isEqualTo("b");
  }

  @Test
  void aNameWithoutAnAddressIsLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger(HostNameResolver.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try {
      failThrice();
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("The path to b isn't watched while that name has no address");
  }

  private void resolveTo(String address) {
    answer = CompletableFuture.completedFuture(address);
    await().pollInSameThread().until(this::round, address::equals);
  }

  private void failThrice() {
    answer = CompletableFuture.completedFuture(NO_ADDRESS);
    await().pollInSameThread().until(this::round, address -> failures.get() >= 3);
  }

  private String round() {
    String address = names.addressOf("b");
    names.endRound();
    return address;
  }
}
