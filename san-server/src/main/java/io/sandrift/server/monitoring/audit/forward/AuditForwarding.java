package io.sandrift.server.monitoring.audit.forward;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.monitoring.notify.ChannelSender;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.audit.AuditStatusView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The service that runs an {@link AuditSender} for each channel of the audit log and for the second
 * copy, and that accepts other servers' copies. Each sender has its own thread, so that a slow
 * destination delays no other. Safe for all threads.
 */
public final class AuditForwarding implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditForwarding.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration COPY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** A destination still gets entries for so long, and with them the one about its removal. */
  private static final Duration AFTER_REMOVAL = Duration.ofSeconds(3);

  private static final Topic<AuditCopies.Addition, AuditCopies.Kept> COPY =
      Topic.json("audit.copy", AuditCopies.Addition.class, AuditCopies.Kept.class);

  /** What ZooKeeper stores about the audit logs. The caller starts and closes both. */
  public record Tables(AuditCopySetting copySetting, ReplacedLogs replacedLogs) {}

  /** A sender and its thread. */
  private record Running(AuditSender sender, Worker thread) {
    void stopSoon(Runnable cleanUp) {
      thread.after(
          AFTER_REMOVAL,
          () -> {
            try {
              sender.runNow();
              cleanUp.run();
            } finally {
              thread.close();
            }
          });
    }
  }

  private final ServerId self;
  private final AuditTrail trail;
  private final Supplier<List<Channel>> channels;
  private final ChannelSender transport;
  private final AuditCopySetting copySetting;
  private final ReplacedLogs replacedLogs;
  private final Membership membership;
  private final PeerCalls calls;
  private final InstantSource clock;
  private final AuditCopies copies;
  private final Worker control = new Worker("audit");
  private final Worker keeping = new Worker("audit-keep");

  /** By the channel's id. Only {@link #control} changes this and the following. */
  private final Map<String, Running> forwarders = new ConcurrentSkipListMap<>();

  private volatile Optional<Running> copier = Optional.empty();

  /**
   * @param channels gives the notification channels of all kinds
   */
  public AuditForwarding(
      ServerId self,
      AuditTrail trail,
      Supplier<List<Channel>> channels,
      ChannelSender transport,
      Tables tables,
      Membership membership,
      PeerCalls calls,
      InstantSource clock) {
    this.self = self;
    this.trail = trail;
    this.channels = channels;
    this.transport = transport;
    this.copySetting = tables.copySetting();
    this.replacedLogs = tables.replacedLogs();
    this.membership = membership;
    this.calls = calls;
    this.clock = clock;
    this.copies = new AuditCopies(self, trail.directory().resolve("copies"));
  }

  public void start() {
    new PeerRpc(calls, keeping).serve(COPY, this::keep);
    control.every(Duration.ZERO, PAUSE, this::followConfiguration);
  }

  public AuditCopies copies() {
    return copies;
  }

  public ReplacedLogs replacedLogs() {
    return replacedLogs;
  }

  public AuditCopySetting copySetting() {
    return copySetting;
  }

  /** Doesn't block. */
  public AuditStatusView.Server status() {
    return new AuditStatusView.Server(
        self.value(),
        trail.maxFileBytes() * AuditTrail.FILES,
        copier.map(running -> running.sender().progress()).orElse(null),
        forwarders.values().stream().map(running -> running.sender().progress()).toList());
  }

  /** Doesn't block. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    for (Running running : forwarders.values()) {
      AuditSender sender = running.sender();
      findings.addAll(AuditFindings.ofChannel(self, sender.progress(), sender.isAtRisk()));
    }
    copier
        .flatMap(running -> AuditFindings.ofCopy(self, running.sender().progress()))
        .ifPresent(findings::add);
    return Finding.joined(findings);
  }

  private void followConfiguration() {
    Set<String> removed = new HashSet<>(forwarders.keySet());
    for (Channel channel : channels.get()) {
      if (channel.kind().isForAudit() && !removed.remove(channel.id())) {
        forwarders.put(
            channel.id(),
            run(
                "audit-forward",
                new ChannelDestination(
                    channel.name(), trail, positionsOf(channel.id()), transportTo(channel))));
      }
    }
    for (String id : removed) {
      Objects.requireNonNull(forwarders.remove(id)).stopSoon(() -> deletePositions(id));
    }
    // A server that runs alone has nowhere to copy to, and that is no fault of the copy.
    if (!copySetting.isEnabled() || membership.members().size() < 2) {
      copier.ifPresent(running -> running.stopSoon(() -> {}));
      copier = Optional.empty();
    } else if (copier.isEmpty()) {
      copier =
          membership
              .find(self)
              .map(
                  member ->
                      run(
                          "audit-copy",
                          new CopyDestination(
                              () -> keeper(member),
                              trail.maxFileBytes(),
                              replacedLogs.ownLog(),
                              this::copy,
                              clock)));
    }
  }

  private ChannelDestination.Transport transportTo(Channel channel) {
    return new ChannelDestination.Transport() {
      @Override
      public void send(List<JsonNode> entries, Supplier<List<JsonNode>> later)
          throws DeliveryException {
        transport.forward(channel, entries, later);
      }

      @Override
      public void test() throws DeliveryException {
        transport.forwardTest(channel, clock.instant());
      }
    };
  }

  private Running run(String threadName, AuditDestination destination) {
    Running running =
        new Running(new AuditSender(trail, destination, clock), new Worker(threadName));
    running.thread().every(Duration.ZERO, PAUSE, running.sender()::run);
    return running;
  }

  private Path positionsOf(String channelId) {
    return trail.directory().resolve("sent").resolve(channelId + ".json");
  }

  private void deletePositions(String channelId) {
    try {
      Files.deleteIfExists(positionsOf(channelId));
    } catch (IOException e) {
      LOG.warn("The positions of a removed channel can't be deleted: {}", e.toString());
    }
  }

  private Optional<Member> keeper(Member member) {
    return CopyDestination.choose(member, membership.members());
  }

  private AuditCopies.Kept copy(ServerId keeper, AuditCopies.Addition addition)
      throws DeliveryException {
    try {
      return new PeerRpc(calls).ask(keeper, COPY, addition, COPY_TIMEOUT).join();
    } catch (CompletionException e) {
      throw new DeliveryException(
          "server "
              + keeper
              + " doesn't take the copy ("
              + FaultHandler.unwrapped(e).getMessage()
              + "); check that server");
    }
  }

  private CompletableFuture<AuditCopies.Kept> keep(ServerId from, AuditCopies.Addition addition) {
    try {
      return CompletableFuture.completedFuture(copies.add(from, addition));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(
          new PeerException(
              PeerException.Reason.REFUSED, "it can't write its data directory: " + e));
    }
  }

  /** Tries to send the last entries, but doesn't wait long for a destination. */
  @Override
  public void close() {
    control.close();
    control.awaitEnd(STOP_TIMEOUT);
    List<Running> all = Stream.concat(copier.stream(), forwarders.values().stream()).toList();
    for (Running running : all) {
      running.thread().execute(running.sender()::runNow);
      running.thread().finish();
    }
    long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
    for (Running running : all) {
      running.thread().awaitEnd(Duration.ofNanos(end - System.nanoTime()));
      running.thread().close();
    }
    keeping.close();
    keeping.awaitEnd(STOP_TIMEOUT);
  }
}
