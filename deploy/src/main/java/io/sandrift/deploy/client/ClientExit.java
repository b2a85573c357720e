package io.sandrift.deploy.client;

/** The exit codes of the client commands. The numbers are the same as for all other commands. */
public final class ClientExit {

  public static final String FAILURE_LINE =
      "1:the device or this machine refused or failed; the message says why";
  public static final String UNREACHABLE_LINE =
      "5:no portal lets the client in; the message says why";

  private ClientExit() {}
}
