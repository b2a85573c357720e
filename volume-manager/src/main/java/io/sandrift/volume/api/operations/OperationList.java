package io.sandrift.volume.api.operations;

import io.sandrift.volume.api.MissingServer;
import java.util.List;

/**
 * The operations that run or have ended recently, the newest first.
 *
 * @param missing the servers that might know of more, and didn't answer
 */
public record OperationList(List<OperationView> operations, List<MissingServer> missing) {}
