package io.sandrift.volume.files;

import io.sandrift.load.json.Json;
import java.io.IOException;

/**
 * How commands reach the server on this machine without any option. {@code cluster init} and {@code
 * cluster join} store this in {@code cluster.dir}, where only root and the server can read it.
 *
 * @param authorityFile the path of the authority's certificate
 * @param tokenFile the path of an admin's token
 */
public record LocalServer(String address, String authorityFile, String tokenFile) {

  public static final String FILE = "admin.json";
  public static final String DEFAULT_DIRECTORY = "/var/lib/sandrift-cluster";

  private static final int FORMAT = 1;

  public static LocalServer decode(byte[] stored) throws IOException {
    return Json.readStored(stored, FORMAT, LocalServer.class);
  }

  public byte[] encode() {
    return Json.stored(FORMAT, this);
  }
}
