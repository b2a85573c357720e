package io.sandrift.server.mirroring;

import io.sandrift.load.membership.Member;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.PointHolds;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.transfer.Fetcher;
import io.sandrift.server.mirroring.transfer.PointSource;
import io.sandrift.server.mirroring.transfer.Round;
import io.sandrift.server.mirroring.transfer.Verifier;
import java.util.List;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;

/** Creates and starts the parts of mirroring, and offers them to the admin API. */
public final class Mirroring implements AutoCloseable {

  private final Site site;
  private final MirrorRecords records;
  private final Pairs pairs;
  private final Fetcher fetcher;
  private final PointSource source;
  private final RoleChanges roles;
  private final MirrorCommands commands;
  private final PointCommands points;
  private final Drills drills;
  private final MirroredVolumeRules guards;
  private final MirrorViews views;
  private final LinkServer link;
  private final MirrorScheduler scheduler;

  /**
   * Must be called before any snapshot is swept, since it registers the holds on recovery points.
   */
  public Mirroring(
      Site site,
      CuratorFramework zookeeper,
      byte[] clusterSecret,
      Supplier<List<String>> ownAddresses) {
    this.site = site;
    this.records = new MirrorRecords(zookeeper, site);
    this.pairs =
        new Pairs(
            zookeeper,
            clusterSecret,
            site.clock(),
            pair -> !records.readOfPair(pair).isEmpty(),
            ownAddresses);
    this.fetcher = new Fetcher(pairs, this::fetchingServers);
    this.source = new PointSource(site, records);
    this.roles = new RoleChanges(site, records, pairs);
    Round round = new Round(site, records, pairs, fetcher);
    this.points = new PointCommands(site, records);
    this.commands = new MirrorCommands(site, records, pairs, roles, points, round);
    this.drills = new Drills(site, records, points);
    this.guards = new MirroredVolumeRules(records);
    this.views = new MirrorViews(site, records, pairs);
    this.link = new LinkServer(site, records, pairs, source, roles);
    this.scheduler =
        new MirrorScheduler(
            new MirrorStep.Tools(
                site, records, pairs, roles, round, new Verifier(site, records, fetcher)));
    site.snapshots().holds().add(new PointHolds(records));
  }

  /**
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void start() {
    records.start();
    pairs.start(scheduler::wake);
    scheduler.wake();
  }

  private int fetchingServers(String pair) {
    List<Member> members = site.membership().members();
    return (int)
        records.cachedOfPair(pair).stream()
            .filter(mirror -> mirror.transfer() != null || mirror.verification() != null)
            .map(mirror -> MirrorScheduler.leader(mirror, members))
            .distinct()
            .count();
  }

  public Pairs pairs() {
    return pairs;
  }

  public RoleChanges roles() {
    return roles;
  }

  public MirrorCommands commands() {
    return commands;
  }

  public PointCommands points() {
    return points;
  }

  public MirroredVolumeRules guards() {
    return guards;
  }

  public Drills drills() {
    return drills;
  }

  public MirrorViews views() {
    return views;
  }

  public LinkServer link() {
    return link;
  }

  /** See {@link Fetcher#copiedBytes}. */
  public long copiedBytes() {
    return fetcher.copiedBytes();
  }

  @Override
  public void close() {
    scheduler.close();
    fetcher.close();
    source.close();
    pairs.close();
    records.close();
  }
}
