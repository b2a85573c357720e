package io.sandrift.server.store.file;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import io.netty.util.internal.PlatformDependent;
import java.nio.ByteBuffer;

/**
 * Finds a direct buffer's address, for system calls. It links no function itself, so a function
 * that the C library lacks can't disable the other callers.
 */
final class BufferAddress {

  private BufferAddress() {}

  static long of(ByteBuffer direct) {
    return PlatformDependent.hasUnsafe()
        ? PlatformDependent.directBufferAddress(direct)
        : Pointer.nativeValue(Native.getDirectBufferPointer(direct));
  }
}
