package io.sandrift.server.replication.protocol;

import java.util.Iterator;
import java.util.List;

/**
 * Repairs a range in all replicas while the primary holds its lock. Piece by piece, it combines the
 * sectors that the replicas can still read, and sends the result to each. No replica leaves the
 * set, so two replicas that are damaged in different places lose nothing. Used once.
 */
final class RangeRepair {

  private static final int STEP_BYTES = 64 << 10;

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final ReplicatedWrites writes;
  private final Range range;
  private final long view;
  private final Reply reply;
  private RequestOutcome outcome = RequestOutcome.DONE;

  /**
   * @param reply gets DONE if the read should be retried, FAILED if some sector is lost in all
   *     replicas, BUSY if a replica couldn't be asked
   */
  RangeRepair(
      Replica replica,
      PrimaryRole primaryRole,
      ReplicatedWrites writes,
      Range range,
      long view,
      Reply reply) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.writes = writes;
    this.range = range;
    this.view = view;
    this.reply = reply;
  }

  void begin() {
    step(range.offset());
  }

  private void step(long offset) {
    if (offset == range.end()) {
      reply.end(outcome);
      return;
    }
    Range part =
        new Range(offset, Math.min(range.end() - offset, STEP_BYTES - offset % STEP_BYTES));
    replica
        .store()
        .salvage(
            part,
            view,
            own -> {
              if (own == null) {
                // The store is failing, which is not data damage. The next read will report it.
                reply.end(RequestOutcome.DONE);
              } else {
                gather(part, own, List.copyOf(primaryRole.membership().members()).iterator(), true);
              }
            });
  }

  private void gather(
      Range part, SalvagedRange soFar, Iterator<SecondaryLink> members, boolean haveAllTold) {
    if (primaryRole.isOver()) {
      reply.end(RequestOutcome.MOVED);
      return;
    }
    if (soFar.isWhole() || !members.hasNext()) {
      if (!soFar.isWhole() && outcome != RequestOutcome.FAILED) {
        outcome = haveAllTold ? RequestOutcome.FAILED : RequestOutcome.BUSY;
      }
      // If this fails locally, the replicas still agree on all readable data.
      writes.write(part, soFar, null, written -> step(part.end()));
      return;
    }
    SecondaryLink member = members.next();
    if (member.step != SecondaryLink.Step.COMPLETE || member.isLost || member.isClosed()) {
      gather(part, soFar, members, haveAllTold && !member.isCounted);
      return;
    }
    member.ask(
        new Message.AskSalvage(replica.partition(), member.link, part, view),
        SecondaryLink.PATIENCE_WITH_WRITES,
        answer -> {
          if (answer instanceof Answer.Salvaged other) {
            gather(part, soFar.with(other.salvage()), members, haveAllTold);
          } else {
            gather(part, soFar, members, false);
          }
        });
  }
}
