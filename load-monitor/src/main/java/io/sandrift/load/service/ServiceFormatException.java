package io.sandrift.load.service;

/**
 * Thrown when a line of JSON is neither a valid status message from a server nor a valid report
 * from a machine's load monitor process ({@code sandrift monitor}).
 */
final class ServiceFormatException extends Exception {

  ServiceFormatException(String message) {
    super(message);
  }

  ServiceFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
