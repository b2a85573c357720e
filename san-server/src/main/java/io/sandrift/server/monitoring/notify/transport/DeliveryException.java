package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/**
 * Thrown when a notification could not be delivered. The text names the cause, and contains no
 * secret.
 */
public final class DeliveryException extends Exception {

  /** What may have caused the failure. */
  public enum Suspect {
    /** The receiver, or the network. Another message would have failed too. */
    RECEIVER,
    /** The message's length or words, unless the receiver refuses every message. */
    CONTENT,
    /** The receiver has failed without a reason, as some do for a message that they can't take. */
    EITHER
  }

  private final Suspect suspect;

  public DeliveryException(String message) {
    this(message, Suspect.RECEIVER);
  }

  public DeliveryException(String message, Suspect suspect) {
    super(ControlCharacters.escapeLine(Words.shortened(message, 400)));
    this.suspect = suspect;
  }

  public Suspect suspect() {
    return suspect;
  }

  /** Explains a failure of the network or of TLS. */
  static DeliveryException ofConnection(String place, Throwable failure) {
    Throwable root = failure;
    boolean isTls = false;
    boolean isCertificate = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      root = cause;
      isTls |= cause instanceof SSLException;
      isCertificate |= cause instanceof CertificateException;
    }
    if (root instanceof UnknownHostException) {
      return new DeliveryException("the host of " + place + " is unknown; check its name, and DNS");
    }
    if (root instanceof SocketTimeoutException || failure instanceof HttpTimeoutException) {
      return new DeliveryException(
          place + " doesn't answer in time; check the port, the kind of TLS, and the firewall");
    }
    String cause = " (" + root.getMessage() + ")";
    if (isCertificate) {
      return new DeliveryException(
          "the certificate of "
              + place
              + " isn't trusted"
              + cause
              + "; use the name that is in it, and give its authority with --ca-file");
    }
    return new DeliveryException(
        isTls
            ? "there is no TLS connection to "
                + place
                + cause
                + "; check the port and the kind of TLS"
            : place + " can't be reached" + cause + "; check the address, and the firewall",
        // A receiver may break the connection when a message is too long.
        failure instanceof ConnectException ? Suspect.RECEIVER : Suspect.EITHER);
  }
}
