package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.node.setup.MachineState;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of the protocol by which a machine joins the cluster. Each is sent over TLS, as a
 * length followed by JSON.
 */
public final class JoinMessages {

  static final int MAX_BYTES = 64 << 10;

  private static final int FORMAT = 1;

  private JoinMessages() {}

  /**
   * @param secret empty to ask only for the time, or with an inquiry
   * @param machine the joiner, without a number
   * @param clusterId the cluster that it belongs to already; empty if none
   * @param dataId the id of the data that it holds; empty if none
   * @param replaces its setting {@code store.replaces}
   * @param inquiry null unless it only asks for a {@link Briefing}
   */
  public record Request(
      String secret,
      Machine machine,
      String clusterId,
      String dataId,
      String replaces,
      @Nullable Inquiry inquiry) {

    public Request(
        String secret, Machine machine, String clusterId, String dataId, String replaces) {
      this(secret, machine, clusterId, dataId, replaces, null);
    }

    public Request {
      Stream.of(secret, machine, clusterId, dataId, replaces).forEach(Objects::requireNonNull);
      Stream.of(machine.zone(), machine.attempt()).forEach(Objects::requireNonNull);
      // Both become part of ZooKeeper's paths and configuration.
      var unused = new ServerId(machine.name());
      if (!machine.address().matches("[0-9a-f.:]{2,45}")) {
        throw new IllegalArgumentException("the machine's address is no IP address");
      }
    }

    @Override
    public String toString() {
      return "the request of " + machine.name();
    }
  }

  /**
   * @param machine the joiner, with its number
   */
  public record Welcome(
      Machine machine,
      MachineState.Cluster cluster,
      MachineKeys.Shared keys,
      List<QuorumMember> seats) {}

  /**
   * A request for a {@link Briefing} before the join. It doesn't use up the token.
   *
   * @param listens whether the joiner listens at {@link MachinePorts#BETWEEN_MACHINES}, so that
   *     they can be tried
   */
  public record Inquiry(String secret, boolean listens) {
    @Override
    public String toString() {
      return "an inquiry";
    }
  }

  /**
   * What a machine must know before it joins.
   *
   * @param from the address of the machine that answers
   * @param closedPorts the joiner's ports that this machine couldn't reach
   */
  public record Briefing(
      String from,
      MachineState.Cluster cluster,
      List<KnownMachine> machines,
      List<Integer> closedPorts,
      AwaitedDisks disks) {}

  /** A machine of the cluster. */
  public record KnownMachine(Machine machine, MachineProfile profile) {}

  enum Outcome {
    ADMITTED,
    BAD_TOKEN,
    CONFLICT,
    /** Another machine may be able to answer. */
    UNAVAILABLE
  }

  /**
   * @param millis the sender's clock; null unless the request has asked only for that
   */
  record Answer(
      Outcome outcome,
      String reason,
      @Nullable Welcome welcome,
      @Nullable Long millis,
      @Nullable Briefing briefing) {
    Answer(Outcome outcome, String reason, @Nullable Welcome welcome, @Nullable Long millis) {
      this(outcome, reason, welcome, millis, null);
    }

    Answer(Outcome outcome, String reason, @Nullable Welcome welcome) {
      this(outcome, reason, welcome, null);
    }
  }

  static void send(Socket socket, Object message) throws IOException {
    byte[] json = Json.stored(FORMAT, message);
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(Integer.BYTES + json.length).putInt(json.length).put(json).array());
  }

  static <T> T receive(Socket socket, Class<T> type) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int length = in.readInt();
    if (length < 0 || length > MAX_BYTES) {
      throw new IOException("a message of " + length + " bytes is too long");
    }
    byte[] json = in.readNBytes(length);
    try {
      return Json.readStored(json, FORMAT, type);
    } catch (IOException | RuntimeException e) {
      // The parser's message may quote a secret.
      throw new IOException("the message is damaged, or of another version");
    }
  }
}
