package io.sandrift.load.service;

/** Thrown when a line is not a valid service message or node report. */
final class ServiceFormatException extends Exception {

  ServiceFormatException(String message) {
    super(message);
  }

  ServiceFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
