package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The open tables and files that hold one disk's replica metadata. */
record ReplicaMetadataFiles(
    MirroredTable run,
    MirroredTable records,
    MirroredTable regions,
    MirroredTable clean,
    GrainFile grains,
    List<ExtentFile> files)
    implements Closeable {

  static ReplicaMetadataFiles open(FileLayer layer, Path directory, String storeId)
      throws IOException {
    List<ExtentFile> files = new ArrayList<>();
    List<MirroredTable> tables = new ArrayList<>();
    try {
      for (String name : List.of("run", "records", "regions", "clean")) {
        files.add(0, layer.open(directory.resolve(name + ".a")));
        files.add(1, layer.open(directory.resolve(name + ".b")));
        tables.add(new MirroredTable(name, files.get(0), files.get(1), storeId));
      }
      files.add(0, layer.open(directory.resolve("pieces")));
    } catch (IOException | RuntimeException e) {
      close(files);
      throw e;
    }
    return new ReplicaMetadataFiles(
        tables.get(0),
        tables.get(1),
        tables.get(2),
        tables.get(3),
        new GrainFile(files.get(0)),
        files);
  }

  /** Null if the ledger is new, or has lost that row. To be called once, before {@link #note}. */
  @Nullable RunRow readLastRun() throws IOException {
    Map<Integer, RunRow> runs = new HashMap<>();
    run.read((row, content) -> runs.put(row, RunRow.read(content)));
    return runs.get(RunRow.ROW);
  }

  /** Durably records the state of the server's current run. */
  void note(RunRow row) throws IOException {
    run.put(RunRow.ROW, row.content());
    run.commit();
  }

  @Override
  public void close() throws IOException {
    close(files);
  }

  private static void close(List<ExtentFile> files) throws IOException {
    for (ExtentFile file : files) {
      file.close();
    }
  }
}
