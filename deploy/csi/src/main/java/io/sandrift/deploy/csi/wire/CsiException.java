package io.sandrift.deploy.csi.wire;

import io.grpc.Status;
import io.sandrift.deploy.linux.HostFailure;

/**
 * The failure of a CSI call, with its gRPC status code. Users read the message in the events of
 * their claim or pod.
 */
public final class CsiException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Status.Code code;

  public CsiException(Status.Code code, String message) {
    super(message);
    this.code = code;
  }

  public static CsiException invalid(String message) {
    return new CsiException(Status.Code.INVALID_ARGUMENT, message);
  }

  public static CsiException notFound(String message) {
    return new CsiException(Status.Code.NOT_FOUND, message);
  }

  public static CsiException exists(String message) {
    return new CsiException(Status.Code.ALREADY_EXISTS, message);
  }

  public static CsiException outOfRange(String message) {
    return new CsiException(Status.Code.OUT_OF_RANGE, message);
  }

  /** Something must change before a repeat can succeed. */
  public static CsiException precondition(String message) {
    return new CsiException(Status.Code.FAILED_PRECONDITION, message);
  }

  /** A repeat may succeed. */
  public static CsiException unavailable(String message) {
    return new CsiException(Status.Code.UNAVAILABLE, message);
  }

  static CsiException of(HostFailure failure) {
    String message = String.valueOf(failure.getMessage());
    return failure.isTemporary() ? unavailable(message) : precondition(message);
  }

  /** Returns a field of a request, unless it is empty. */
  public static String require(String value, String field) {
    if (value.isEmpty()) {
      throw invalid("the request has no " + field);
    }
    return value;
  }

  public Status.Code code() {
    return code;
  }
}
