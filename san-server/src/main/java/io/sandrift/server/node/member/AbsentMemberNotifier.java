package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the ZooKeeper leader's member list to the machines that are not connected to the ensemble.
 * Their {@link RestoreGuard} needs it to notice that they were restored from a backup. Safe for all
 * threads; connects on the threads {@code absent-*}.
 */
final class AbsentMemberNotifier implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AbsentMemberNotifier.class);
  private static final int CONNECT_MILLIS = 900;
  private static final int ANSWER_MILLIS = 30_000;

  private final SSLContext tls;
  private final Set<String> beingCalled = ConcurrentHashMap.newKeySet();
  private final Worker threads;

  AbsentMemberNotifier(SSLContext tls) {
    this.threads = new Worker("absent", 8);
    this.tls = tls;
  }

  /** Doesn't block. */
  void notifyAbsent(EnsembleState ensemble) {
    QuorumConfiguration current = new QuorumConfiguration(ensemble.version(), ensemble.seats());
    for (Machine machine : ensemble.roster().machines()) {
      if (!ensemble.runs(machine) && beingCalled.add(machine.address())) {
        threads.execute(() -> call(machine.address(), current));
      }
    }
  }

  private void call(String address, QuorumConfiguration current) {
    try (Socket socket = tls.getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(address, Machine.JOIN_PORT), CONNECT_MILLIS);
      socket.setSoTimeout(ANSWER_MILLIS);
      JoinMessages.send(socket, current);
      // Closing first could reset the connection before the message is read.
      var unused = socket.getInputStream().read();
    } catch (IOException e) {
      LOG.debug("The member at {} doesn't answer: {}", address, e.getMessage());
    } finally {
      beingCalled.remove(address);
    }
  }

  @Override
  public void close() {
    threads.close();
  }
}
