package io.sandrift.server.hosting;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.scsi.spc.DiskIdentity;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asks all servers which hosts have sessions to a volume, and how long each host has been silent.
 * Blocks; safe for all threads.
 */
public final class AttachedHosts {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /** One session, and how long ago its host last sent anything. */
  public record Contact(String initiator, long silentMillis) {}

  /**
   * @param silent the servers that didn't answer; they may have further sessions
   */
  public record Survey(List<Contact> contacts, List<ServerId> silent) {}

  record Question(VolumeId volume) {}

  record Answer(List<Contact> contacts) {}

  private static final Topic<Question, Answer> HEARD =
      Topic.json("attachments.heard", Question.class, Answer.class);

  private final PeerRpc peers;
  private final Supplier<Set<ServerId>> servers;

  /**
   * Creates the service, and starts answering other servers' requests.
   *
   * @param servers the servers that are running now
   */
  public AttachedHosts(VolumeTargets targets, PeerCalls peers, Supplier<Set<ServerId>> servers) {
    this.peers = new PeerRpc(peers);
    this.servers = servers;
    this.peers.serve(
        HEARD,
        (from, question) ->
            CompletableFuture.completedFuture(
                new Answer(contactsHere(targets, question.volume()))));
  }

  public Survey poll(VolumeId volume) {
    Set<ServerId> asked = servers.get();
    Map<ServerId, Answer> answers =
        peers.askAll(asked, HEARD, new Question(volume), ANSWER_TIMEOUT).join();
    return new Survey(
        answers.values().stream().flatMap(answer -> answer.contacts().stream()).toList(),
        asked.stream().filter(server -> !answers.containsKey(server)).sorted().toList());
  }

  /** The identifier by which Linux knows the volume's disk, as in sysfs. */
  public static String wwid(VolumeId volume) {
    return "naa." + HexFormat.of().formatHex(DiskIdentity.naaDesignator(volume.value()));
  }

  private static List<Contact> contactsHere(VolumeTargets targets, VolumeId volume) {
    return targets.sessionsOf(volume).stream()
        .map(
            session ->
                new Contact(session.identity().initiatorName(), session.silence().toMillis()))
        .toList();
  }
}
