package io.sandrift.load.monitor;

import io.sandrift.load.gossip.GossipPace;
import io.sandrift.load.gossip.GossipTraffic;
import io.sandrift.load.gossip.SamplePublishRule;
import io.sandrift.load.gossip.ZooKeeperGossip;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.task.Deferral;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.LoadTrend;
import io.sandrift.load.view.ReservedLoad;
import io.sandrift.load.view.ServerAvailability;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.load.view.SystemLoadTracker;
import io.sandrift.load.view.TrendPoint;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Measures this server's load once a second, publishes it, and keeps a view of the load of all
 * servers.
 *
 * <pre>
 *   sampler ──each window──▶ own sample ──▶ tracker ──▶ SystemLoad
 *                               │             ▲ ▲
 *                               ▼             │ └── membership: who is registered
 *                             gossip ◀──▶ others' samples
 * </pre>
 *
 * <p>A server's own sample goes into its own view directly, not through ZooKeeper, so that a server
 * that is cut off still knows its own load.
 */
public final class LoadMonitor implements AutoCloseable, Supplier<SystemLoad> {

  /** How long a window is. */
  public static final Duration WINDOW = Duration.ofSeconds(1);

  /** Ten minutes of windows. */
  private static final int TREND_POINTS = 600;

  /**
   * A longer gap between windows is not an ordinary delay: this server was paused, or its clock was
   * set.
   */
  private static final Duration MAX_WINDOW_GAP = WINDOW.multipliedBy(3);

  private final ServerId self;
  private final Clock clock;
  private final Sampler sampler;
  private final PressureFormula formula;
  private final Membership membership;
  private final SystemLoadTracker tracker;
  private final LoadTrend trend = new LoadTrend(TREND_POINTS);
  private final SamplePublishRule rule = new SamplePublishRule();
  private final ZooKeeperGossip gossip;
  private final List<Consumer<Sample>> listeners = new CopyOnWriteArrayList<>();
  private final Worker thread = new Worker("load-monitor");

  /** Confined to {@code load-monitor}. */
  private @Nullable Instant lastWindow;

  /** A server that lags joins several windows into one sample. */
  private final Deferral deferral = new Deferral();

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   * @param membership the registered servers; may be started before or after this object
   */
  public LoadMonitor(
      CuratorFramework zookeeper,
      Membership membership,
      ServerId self,
      Sampler sampler,
      PressureFormula formula,
      ServerAvailability availability,
      Clock clock) {
    this.self = self;
    this.clock = clock;
    this.sampler = sampler;
    this.formula = formula;
    this.membership = membership;
    this.tracker =
        new SystemLoadTracker(clock, formula, availability, () -> pace().suspectTimeout());
    this.gossip = new ZooKeeperGossip(zookeeper, self, this::pace, tracker::recordSample);
    membership.addListener(
        new Membership.Listener() {
          @Override
          public void present(Member member) {
            tracker.registered(member.id());
          }

          @Override
          public void gone(ServerId id) {
            tracker.gone(id);
          }
        });
  }

  /** Starts to measure and to gossip. */
  public void start() {
    tracker.restartSilenceTimeouts();
    gossip.start();
    thread.atRate(WINDOW, this::sampleWindow);
  }

  /** Returns this server's current view of the system's load. */
  @Override
  public SystemLoad get() {
    return tracker.get();
  }

  /** Returns the recent load, oldest first, with one point for each window. */
  public List<TrendPoint> trend() {
    return trend.points();
  }

  /** Counts a session's load at the server to which it was sent, before it arrives. */
  public void expect(ReservedLoad session) {
    tracker.expect(session);
  }

  /** Stops counting a session that is no longer expected. */
  public void cancelExpected(String session) {
    tracker.cancelExpected(session);
  }

  /** Returns the gossip's traffic so far. */
  public GossipTraffic traffic() {
    return gossip.traffic();
  }

  /** Adds a listener for this server's own samples. It is called on {@code load-monitor}. */
  public void addListener(Consumer<Sample> listener) {
    listeners.add(listener);
  }

  /** Stops measuring, and deletes this server's published sample. May be called twice. */
  @Override
  public void close() {
    thread.close();
    gossip.close();
  }

  private void sampleWindow() {
    Instant now = clock.instant();
    if (lastWindow != null && now.isAfter(lastWindow.plus(MAX_WINDOW_GAP))) {
      tracker.restartSilenceTimeouts();
    }
    lastWindow = now;
    if (!deferral.isDue()) {
      return;
    }
    Sample sample = sampler.sample();
    if (!sample.server().equals(self)) {
      throw new IllegalStateException("a sample of " + sample.server() + " at " + self);
    }
    Set<ServerId> members = new HashSet<>();
    membership.members().forEach(member -> members.add(member.id()));
    tracker.members(members);
    tracker.recordSample(sample);
    boolean isAlone = members.equals(Set.of(self));
    if (rule.isDue(
        sample, formula.of(sample), isAlone ? pace().withoutPeers() : pace(), clock.instant())) {
      gossip.publish(isAlone ? sample.totals() : sample);
    }
    trend.add(tracker.get());
    listeners.forEach(listener -> listener.accept(sample));
  }

  private GossipPace pace() {
    return GossipPace.forMonitors(membership.members().size());
  }
}
