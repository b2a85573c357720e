package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.CatchUp;
import io.sandrift.server.net.SmallFrames;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import javax.security.sasl.SaslException;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.StateSummary;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ZooKeeper's quorum peer, with some changes. Its connections use small frames. As a leader, it
 * sends the smaller of a snapshot and a replay, and lets {@link CatchUps} decide how long another
 * member may take to catch up. Runs on ZooKeeper's threads.
 */
final class MemberPeer extends QuorumPeer {
  private static final Logger LOG = LoggerFactory.getLogger(MemberPeer.class);

  /** Linux would otherwise buffer megabytes, which hides the progress on a slow link. */
  private static final int SEND_BUFFER_BYTES = 128 << 10;

  /** What a snapshot has for each znode, besides its path and data. */
  private static final int ZNODE_OVERHEAD_BYTES = 76;

  /** What a packet has besides its data. */
  private static final int PACKET_OVERHEAD_BYTES = 20;

  /** A shorter replay is quicker than writing a snapshot, however small that is. */
  private static final int SHORT_REPLAY_BYTES = 1 << 20;

  /** Whether the member that this thread serves gets a snapshot, even if a replay is possible. */
  private static final ThreadLocal<Boolean> PREFERS_SNAPSHOT = ThreadLocal.withInitial(() -> false);

  private final CatchUps catchUps;

  /** The snapshots that are being sent, by the thread that serves the receiver. */
  private final Map<Thread, LongSupplier> unsentSnapshotBytes = new ConcurrentHashMap<>();

  MemberPeer(CatchUps catchUps) throws SaslException {
    this.catchUps = catchUps;
  }

  @Override
  public void run() {
    SmallFrames.useInProcess();
    super.run();
  }

  /** Replaces the empty database that ZooKeeper makes at its start. */
  @Override
  public void setZKDatabase(ZKDatabase empty) {
    super.setZKDatabase(new MeasuredDatabase(getTxnFactory()));
  }

  /** A leader opens a new listener for its followers at each election. */
  @Override
  protected Leader makeLeader(FileTxnSnapLog log) throws IOException {
    Leader made = new WaitingLeader(new LeaderZooKeeperServer(log, this, getZkDb()));
    SmallFrames.useInProcess();
    return made;
  }

  private long snapshotBytes() {
    return getZkDb().getDataTree().cachedApproximateDataSize()
        + (long) getZkDb().getNodeCount() * ZNODE_OVERHEAD_BYTES;
  }

  /**
   * ZooKeeper replays its last 500 changes whenever they suffice. They may rewrite the same records
   * again and again, and so be many times as large as the whole catalog.
   */
  private boolean isSnapshotSmaller(long membersLastZxid) {
    // ZooKeeper takes this lock before the database's monitor. The other order would deadlock.
    Lock lock = getZkDb().getLogLock().readLock();
    lock.lock();
    try {
      long replayBytes =
          getZkDb().getCommittedLog().stream()
              .filter(change -> change.getZxid() > membersLastZxid)
              .mapToLong(change -> bytesOf(change.getQuorumPacket()))
              .sum();
      return replayBytes > maxReplayBytes();
    } finally {
      lock.unlock();
    }
  }

  private long maxReplayBytes() {
    return Math.max(SHORT_REPLAY_BYTES, snapshotBytes());
  }

  private static long bytesOf(QuorumPacket packet) {
    return PACKET_OVERHEAD_BYTES + (packet.getData() == null ? 0L : packet.getData().length);
  }

  private final class MeasuredDatabase extends ZKDatabase {
    MeasuredDatabase(FileTxnSnapLog log) {
      super(log);
    }

    /**
     * ZooKeeper sends a snapshot if neither this log nor the one on disk reaches back far enough.
     */
    @Override
    public long getminCommittedLog() {
      return PREFERS_SNAPSHOT.get() ? Long.MAX_VALUE : super.getminCommittedLog();
    }

    @Override
    public boolean isTxnLogSyncEnabled() {
      return !PREFERS_SNAPSHOT.get() && super.isTxnLogSyncEnabled();
    }

    /** ZooKeeper's own limit overlooks the log file at which the replay begins. */
    @Override
    public Iterator<Leader.Proposal> getProposalsFromTxnLog(long fromZxid, long sizeLimit) {
      Iterator<Leader.Proposal> log = super.getProposalsFromTxnLog(fromZxid, sizeLimit);
      try {
        List<Leader.Proposal> changes = new ArrayList<>();
        long spareBytes = maxReplayBytes();
        while (log.hasNext()) {
          Leader.Proposal change = log.next();
          spareBytes -= bytesOf(change.getQuorumPacket());
          if (spareBytes < 0) {
            return Collections.emptyIterator();
          }
          changes.add(change);
        }
        return changes.iterator();
      } finally {
        if (log instanceof TxnLogProposalIterator file) {
          file.close();
        }
      }
    }

    @Override
    public void serializeSnapshot(OutputArchive out) throws IOException, InterruptedException {
      long end = out.getDataSize() + snapshotBytes();
      unsentSnapshotBytes.put(Thread.currentThread(), () -> end - out.getDataSize());
      try {
        super.serializeSnapshot(out);
      } finally {
        unsentSnapshotBytes.remove(Thread.currentThread());
      }
    }
  }

  private final class WaitingLeader extends Leader {
    WaitingLeader(LeaderZooKeeperServer server) throws IOException {
      super(MemberPeer.this, server);
    }

    /** The last call before a member is sent what it lacks. */
    @Override
    public void waitForEpochAck(long member, StateSummary state)
        throws IOException, InterruptedException {
      super.waitForEpochAck(member, state);
      if (Thread.currentThread() instanceof LearnerHandler handler) {
        PREFERS_SNAPSHOT.set(isSnapshotSmaller(state.getLastZxid()));
        handler.getSocket().setSendBufferSize(SEND_BUFFER_BYTES);
        catchUps.begin((int) member, new LearnerConnection(handler));
        // ZooKeeper sets its short timeout when the member has confirmed the transfer.
        handler.getSocket().setSoTimeout(0);
      }
    }

    /**
     * Called for each member that has caught up, and for the leader itself. A new leader whose
     * majority depends on a transfer continues to wait, since another election would only begin the
     * same transfer again.
     */
    @Override
    public void waitForNewLeaderAck(long member, long zxid) throws InterruptedException {
      catchUps.finish((int) member);
      while (true) {
        try {
          super.waitForNewLeaderAck(member, zxid);
          return;
        } catch (InterruptedException e) {
          // ZooKeeper reports its timeout with this type too.
          if (!String.valueOf(e.getMessage()).startsWith("Timeout")
              || !catchUps.isProgressing(other -> getVotingView().containsKey((long) other))) {
            throw e;
          }
          LOG.info(
              "The majority waits for a member that is catching up: {}",
              catchUps.progress().values().stream().map(CatchUp::inWords).toList());
        }
      }
    }
  }

  private final class LearnerConnection implements CatchUps.Connection {
    private final LearnerHandler handler;

    LearnerConnection(LearnerHandler handler) {
      this.handler = handler;
    }

    @Override
    public boolean isOpen() {
      return handler.isAlive();
    }

    /** The snapshot, if any, comes first. The queued changes follow, and NEWLEADER ends them. */
    @Override
    public long remainingBytes() {
      LongSupplier snapshot = unsentSnapshotBytes.get(handler);
      if (snapshot != null) {
        return snapshot.getAsLong();
      }
      long bytes = 0;
      for (QuorumPacket packet : handler.getQueuedPackets()) {
        if (Leader.getPacketType(packet.getType()).equals("NEWLEADER")) {
          return bytes;
        }
        bytes += bytesOf(packet);
      }
      return 0;
    }

    @Override
    public void close() {
      try {
        // Closing a TLS socket would otherwise wait for the blocked write.
        handler.getSocket().setSoLinger(true, 0);
      } catch (SocketException e) {
        LOG.debug("The connection has ended already: {}", e.toString());
      }
      handler.shutdown();
    }
  }
}
