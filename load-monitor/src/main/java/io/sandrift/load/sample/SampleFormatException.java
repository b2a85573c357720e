package io.sandrift.load.sample;

/** Thrown when bytes are not a valid load sample; the message says what is wrong with them. */
public final class SampleFormatException extends Exception {

  SampleFormatException(String message) {
    super(message);
  }

  SampleFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
