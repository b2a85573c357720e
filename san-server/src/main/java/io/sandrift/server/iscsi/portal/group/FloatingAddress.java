package io.sandrift.server.iscsi.portal.group;

import java.io.IOException;

/** An IP address that is at one machine at a time. Used by one thread; its methods may block. */
public interface FloatingAddress {

  /** One that is here anyway, such as the loopback address. */
  FloatingAddress NONE =
      new FloatingAddress() {
        @Override
        public void take() {}

        @Override
        public void release() {}
      };

  /** Brings it here. {@link #release} follows also if this fails. */
  void take() throws IOException;

  /**
   * It is to stay; called several times a second for as long as that is sure.
   *
   * @throws IOException if it is of no use here any more
   */
  default void keep() throws IOException {}

  /** Gives it up, if it is here. */
  void release() throws IOException;
}
