package io.sandrift.server.iscsi.portal.group;

import java.io.IOException;

/**
 * A floating (virtual) IP address, which is assigned to one machine at a time. Used by one thread;
 * its methods may block.
 */
public interface FloatingAddress {

  /** An address that is always local, such as the loopback address. */
  FloatingAddress NONE =
      new FloatingAddress() {
        @Override
        public void take() {}

        @Override
        public void release() {}
      };

  /** Assigns the address to this machine. {@link #release} is called even if this fails. */
  void take() throws IOException;

  /**
   * Keeps the address. Called several times a second while this server is sure to be the holder.
   *
   * @throws IOException if the address no longer works on this machine
   */
  default void keep() throws IOException {}

  /** Releases the address, if this machine has it. */
  void release() throws IOException;
}
