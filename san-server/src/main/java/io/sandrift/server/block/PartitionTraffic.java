package io.sandrift.server.block;

/** The traffic of one partition at one server since that server's start. */
public record PartitionTraffic(long reads, long writes, long bytesRead, long bytesWritten) {

  public long operations() {
    return reads + writes;
  }

  public long bytes() {
    return bytesRead + bytesWritten;
  }
}
