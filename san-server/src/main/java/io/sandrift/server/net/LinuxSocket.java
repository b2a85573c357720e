package io.sandrift.server.net;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A Linux datagram or raw socket of a kind that Java doesn't support, such as netlink, packet or
 * ICMP, accessed through JNA. Used by one thread.
 */
public final class LinuxSocket implements AutoCloseable {

  public static final short AF_NETLINK = 16;
  public static final short AF_PACKET = 17;

  public static final int SOCK_DGRAM = 2;
  public static final int SOCK_RAW = 3;

  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_DONTWAIT = 0x40;

  private final int descriptor;

  /** With protocol 0: NETLINK_ROUTE, or a packet socket that receives nothing. */
  public LinuxSocket(short family) throws IOException {
    this(family, SOCK_DGRAM, 0);
  }

  public LinuxSocket(short family, int type, int protocol) throws IOException {
    try {
      descriptor = checked(Calls.socket(family, type | SOCK_CLOEXEC, protocol));
    } catch (IOException | LinkageError e) {
      throw new IOException("no socket of family " + family + ": " + e.getMessage(), e);
    }
  }

  /** A buffer for one of the kernel's structures, in this machine's byte order. */
  public static ByteBuffer struct(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }

  /** The bytes written to a structure. */
  public static byte[] filled(ByteBuffer struct) {
    byte[] bytes = new byte[struct.position()];
    struct.get(0, bytes);
    return bytes;
  }

  /** An errno in words. */
  public static String describe(int errno) {
    return Calls.strerror(errno);
  }

  /** Receives only from this {@code sockaddr} from now on. */
  public void connect(byte[] to) throws IOException {
    checked(Calls.connect(descriptor, to, to.length));
  }

  /** Sends to a {@code sockaddr}, without waiting. */
  public void send(byte[] message, byte[] to) throws IOException {
    NativeLong length = new NativeLong(message.length);
    checked(Calls.sendto(descriptor, message, length, MSG_DONTWAIT, to, to.length).intValue());
  }

  /** The first bytes of a message that is there already. */
  public ByteBuffer receive(int bytes) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    return message.limit(
        checked(
            Calls.recv(descriptor, message.array(), new NativeLong(bytes), MSG_DONTWAIT)
                .intValue()));
  }

  /** Only the result tells of a failure: a call that succeeds may change errno too. */
  private static int checked(int result) throws IOException {
    if (result == -1) {
      throw new IOException(describe(Native.getLastError()));
    }
    return result;
  }

  @Override
  public void close() {
    Calls.close(descriptor);
  }

  static final class Calls {

    static {
      Native.register(Calls.class, Platform.C_LIBRARY_NAME);
    }

    static native int socket(int family, int type, int protocol);

    static native NativeLong sendto(
        int socket, byte[] message, NativeLong length, int flags, byte[] to, int toLength);

    static native NativeLong recv(int socket, byte[] message, NativeLong length, int flags);

    static native int connect(int socket, byte[] to, int toLength);

    static native int setsockopt(int socket, int level, int name, int[] value, int length);

    static native int close(int socket);

    static native String strerror(int errno);
  }
}
