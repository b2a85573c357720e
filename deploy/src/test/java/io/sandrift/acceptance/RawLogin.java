package io.sandrift.acceptance;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.iscsi.codec.PduDecoder;
import io.sandrift.iscsi.codec.PduEncoder;
import io.sandrift.iscsi.pdu.DataIn;
import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.pdu.LoginRequest;
import io.sandrift.iscsi.pdu.LoginResponse;
import io.sandrift.iscsi.pdu.LoginStage;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.pdu.NopOut;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.ScsiCommand;
import io.sandrift.iscsi.pdu.ScsiResponse;
import io.sandrift.iscsi.pdu.TaskManagementRequest;
import io.sandrift.iscsi.pdu.TaskManagementResponse;
import io.sandrift.iscsi.pdu.TextRequest;
import io.sandrift.iscsi.pdu.TextResponse;
import io.sandrift.iscsi.text.ChapAlgorithm;
import io.sandrift.iscsi.text.ChapChallenge;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.iscsi.text.TextLimits;
import io.sandrift.iscsi.text.TextPairs;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * An iSCSI login in which the test chooses every parameter, including the ISID, which real
 * initiators don't allow. It follows redirects.
 */
public final class RawLogin implements AutoCloseable {

  private static final int DEADLINE_MILLIS = 20_000;
  private static final int RESERVED = -1;

  private final PduEncoder encoder = new PduEncoder();
  private final EmbeddedChannel decoder =
      new EmbeddedChannel(new PduDecoder(PduDecoder.Sender.TARGET, 1 << 20));
  private final Isid isid;
  private Socket socket = new Socket();
  private LoginStatus status = LoginStatus.SUCCESS;

  private List<String> answers = List.of();

  private RawLogin(long isid) {
    this.isid = new Isid(isid);
  }

  /** Logs in to a target, proving who it is. */
  public static RawLogin to(
      String portal, String target, String initiator, long isid, ChapCredentials user)
      throws Exception {
    return new RawLogin(isid)
        .login(
            portal,
            "InitiatorName=" + initiator + "\0SessionType=Normal\0TargetName=" + target + "\0",
            user);
  }

  /** Logs in to a target that asks for no proof, at a portal that sends nobody on. */
  public static RawLogin to(String portal, String target, String initiator) throws Exception {
    RawLogin login = new RawLogin(1);
    login.connect(portal);
    LoginResponse response =
        login.exchange(
            true,
            "InitiatorName=%s\0SessionType=Normal\0TargetName=%s\0AuthMethod=None\0"
                .formatted(initiator, target));
    response.release();
    if (response.status() != LoginStatus.SUCCESS) {
      login.close();
      throw new IOException("the login ended with " + response.status());
    }
    return login;
  }

  /** Logs in to a target that asks for no proof. */
  public static RawLogin to(String portal, String target, String initiator, long isid)
      throws Exception {
    RawLogin login = new RawLogin(isid);
    login.logIn(portal, target, initiator);
    return login;
  }

  /** The same for this object, whose earlier connection is closed. */
  public void logIn(String portal, String target, String initiator) throws Exception {
    for (String at = portal; ; ) {
      connect(at);
      LoginResponse response =
          exchange(
              true,
              "InitiatorName=%s\0SessionType=Normal\0TargetName=%s\0AuthMethod=None\0"
                  .formatted(initiator, target));
      TextPairs text = TextPairs.parse(response.data(), TextLimits.DEFAULT);
      response.release();
      if (response.status() == LoginStatus.SUCCESS) {
        return;
      }
      if (!response.status().isRedirection()) {
        socket.close();
        throw new IOException("the login ended with " + response.status());
      }
      TargetAddress to = TargetAddress.parse(String.valueOf(text.get("TargetAddress")));
      at = to.host() + ":" + to.port();
    }
  }

  /**
   * Logs in by way of the operational stage, at a portal that sends nobody on.
   *
   * @param offers such as {@code ImmediateData=Yes}, with spaces between them
   */
  public static RawLogin offering(
      String portal, String target, String initiator, long isid, String offers) throws Exception {
    RawLogin login = new RawLogin(isid);
    login.connect(portal);
    login
        .exchange(
            true,
            LoginStage.SECURITY_NEGOTIATION,
            LoginStage.LOGIN_OPERATIONAL_NEGOTIATION,
            "InitiatorName=%s\0SessionType=Normal\0TargetName=%s\0AuthMethod=None\0"
                .formatted(initiator, target))
        .release();
    LoginResponse response =
        login.exchange(
            true,
            LoginStage.LOGIN_OPERATIONAL_NEGOTIATION,
            LoginStage.FULL_FEATURE_PHASE,
            offers.replace(' ', '\0') + "\0");
    login.status = response.status();
    login.answers = List.of(response.data().toString(StandardCharsets.UTF_8).split("\0"));
    response.release();
    return login;
  }

  /** What the target said to the offers. */
  public List<String> answers() {
    return answers;
  }

  /** Sends a task management request; an abort names the last command. Returns the response. */
  public int manage(int function) throws IOException {
    int task = function == TaskManagementRequest.ABORT_TASK ? 2 : RESERVED;
    send(new TaskManagementRequest(true, function, 0, 4, task, 1, 0, 1, 0));
    while (true) {
      Pdu pdu = receive();
      pdu.release();
      if (pdu instanceof TaskManagementResponse response) {
        return response.response();
      }
    }
  }

  /** Begins a login that the target has admitted, and leaves its end to {@link #finish}. */
  public static RawLogin begun(String portal, String target, String initiator) throws Exception {
    RawLogin login = new RawLogin(1);
    login.connect(portal);
    LoginResponse response =
        login.exchange(
            false,
            "InitiatorName=%s\0SessionType=Normal\0TargetName=%s\0AuthMethod=None\0"
                .formatted(initiator, target));
    response.release();
    login.status = response.status();
    return login;
  }

  public LoginStatus finish() throws Exception {
    LoginResponse response = exchange(true, "");
    response.release();
    return response.status();
  }

  /** HOST:PORT of the server that has taken it. */
  public String portal() {
    return socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
  }

  /** Begins a discovery session with a proof. */
  public static RawLogin discovery(String portal, String initiator, ChapCredentials user)
      throws Exception {
    return new RawLogin(1)
        .login(portal, "InitiatorName=" + initiator + "\0SessionType=Discovery\0", user);
  }

  /** How it ended. */
  public LoginStatus status() {
    return status;
  }

  /** The parameter list of PERSISTENT RESERVE OUT. */
  public static byte[] keys(long own, long other) {
    return ByteBuffer.allocate(24).putLong(own).putLong(other).array();
  }

  /** Pings, as Linux and QEMU do. The answer is skipped later. */
  public void sendNop() throws IOException {
    send(new NopOut(true, 0, 3, -1, 1, 0, Unpooled.EMPTY_BUFFER));
  }

  /** Sends a command that reads nothing, and doesn't wait for its status. */
  public void begin(String cdb, byte[] data) throws IOException {
    send(
        new ScsiCommand(
            true,
            true,
            false,
            data.length > 0,
            ScsiCommand.Attribute.SIMPLE,
            0,
            2,
            data.length,
            0,
            1,
            0,
            HexFormat.ofDelimiter(" ").parseHex(cdb),
            Unpooled.wrappedBuffer(data)));
  }

  /**
   * Sends a command that reads nothing.
   *
   * @return in hexadecimal its status, or else the additional sense code and qualifier
   */
  public String command(String cdb, byte[] data) throws IOException {
    begin(cdb, data);
    while (true) {
      Pdu pdu = receive();
      try {
        if (pdu instanceof ScsiResponse response) {
          ByteBuf sense = response.data();
          return sense.isReadable()
              ? "%04x".formatted(sense.getShort(sense.readerIndex() + 14))
              : "%02x".formatted(response.status());
        }
      } finally {
        pdu.release();
      }
    }
  }

  /** Sends a command that reads at most 8 KiB; returns no bytes if it fails. */
  public byte[] read(String cdb, int length) throws IOException {
    send(
        new ScsiCommand(
            true,
            true,
            true,
            false,
            ScsiCommand.Attribute.SIMPLE,
            0,
            2,
            length,
            0,
            1,
            0,
            HexFormat.ofDelimiter(" ").parseHex(cdb),
            Unpooled.EMPTY_BUFFER));
    byte[] data = {};
    while (true) {
      Pdu pdu = receive();
      try {
        if (pdu instanceof DataIn) {
          data = ByteBufUtil.getBytes(pdu.data());
        }
        if (pdu instanceof ScsiResponse || (pdu instanceof DataIn in && in.hasStatus())) {
          return data;
        }
      } finally {
        pdu.release();
      }
    }
  }

  /** All that the target names. */
  public String sendTargets() throws Exception {
    send(
        new TextRequest(
            true,
            true,
            false,
            0,
            2,
            RESERVED,
            1,
            0,
            Unpooled.copiedBuffer("SendTargets=All\0", StandardCharsets.UTF_8)));
    TextResponse response = (TextResponse) receive();
    String text = response.data().toString(StandardCharsets.UTF_8);
    response.release();
    return text;
  }

  /** Whether the target has ended the connection; waits a moment for it. */
  public boolean isClosedWithin(int millis) throws IOException {
    int usual = socket.getSoTimeout();
    socket.setSoTimeout(millis);
    try {
      while (socket.getInputStream().read() >= 0) {
        // What it says on the way doesn't matter.
      }
      return true;
    } catch (java.net.SocketTimeoutException e) {
      socket.setSoTimeout(usual);
      return false;
    }
  }

  private RawLogin login(String portal, String names, ChapCredentials user) throws Exception {
    connect(portal);
    LoginResponse first = exchange(false, names + "AuthMethod=CHAP\0");
    if (first.status().isRedirection()) {
      TextPairs where = TextPairs.parse(first.data(), TextLimits.DEFAULT);
      TargetAddress to = TargetAddress.parse(String.valueOf(where.get("TargetAddress")));
      first.release();
      return login(to.host() + ":" + to.port(), names, user);
    }
    status = first.status();
    first.release();
    if (status == LoginStatus.SUCCESS) {
      LoginResponse asked = exchange(false, "CHAP_A=5\0");
      TextPairs challenge = TextPairs.parse(asked.data(), TextLimits.DEFAULT);
      asked.release();
      TextPairs.Builder answer = TextPairs.builder();
      ChapChallenge.parse(
              ChapAlgorithm.MD5,
              String.valueOf(challenge.get("CHAP_I")),
              String.valueOf(challenge.get("CHAP_C")))
          .answer(user, answer);
      LoginResponse last =
          exchange(true, new String(answer.build().toBytes(), StandardCharsets.UTF_8));
      status = last.status();
      last.release();
    }
    return this;
  }

  private void connect(String portal) throws IOException {
    socket.close();
    int colon = portal.lastIndexOf(':');
    socket = new Socket(portal.substring(0, colon), Integer.parseInt(portal.substring(colon + 1)));
    socket.setSoTimeout(DEADLINE_MILLIS);
  }

  private LoginResponse exchange(boolean isLast, String text) throws Exception {
    return exchange(
        isLast,
        LoginStage.SECURITY_NEGOTIATION,
        isLast ? LoginStage.FULL_FEATURE_PHASE : LoginStage.SECURITY_NEGOTIATION,
        text);
  }

  private LoginResponse exchange(boolean transits, LoginStage from, LoginStage to, String text)
      throws Exception {
    send(
        new LoginRequest(
            transits,
            false,
            from,
            to,
            0,
            0,
            isid,
            0,
            1,
            0,
            1,
            0,
            Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)));
    return (LoginResponse) receive();
  }

  private void send(Pdu pdu) throws IOException {
    ByteBuf out = Unpooled.buffer();
    encoder.encode(out, pdu);
    pdu.release();
    out.readBytes(socket.getOutputStream(), out.readableBytes());
    socket.getOutputStream().flush();
    out.release();
  }

  private Pdu receive() throws IOException {
    byte[] bytes = new byte[8192];
    Pdu pdu = decoder.readInbound();
    while (pdu == null) {
      int length = socket.getInputStream().read(bytes);
      if (length < 0) {
        throw new IOException("the target has closed the connection");
      }
      decoder.writeInbound(Unpooled.copiedBuffer(bytes, 0, length));
      pdu = decoder.readInbound();
    }
    return pdu;
  }

  @Override
  public void close() throws IOException {
    socket.close();
    decoder.finishAndReleaseAll();
  }
}
