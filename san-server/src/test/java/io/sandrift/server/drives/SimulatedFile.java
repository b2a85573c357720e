package io.sandrift.server.drives;

import io.sandrift.server.store.file.FileLayer;
import java.nio.file.Path;
import java.util.Random;

/** A file on a {@link Drive} of its own. */
final class SimulatedFile implements FaultyFile {

  private static final String NAME = "file";

  private final Drive drive = new Drive("disk", new Object(), new Random(1), true, (f, at) -> {});
  private final Path directory;

  SimulatedFile(Path directory) {
    this.directory = directory;
  }

  @Override
  public FileLayer layer() {
    return drive.mount();
  }

  @Override
  public Path path() {
    return directory.resolve(NAME);
  }

  @Override
  public void makeUnreadable(int page) {
    drive.change(NAME, file -> file.makeUnreadable(page));
  }

  @Override
  public void makeUnwritable(int page) {
    drive.change(NAME, file -> file.makeUnwritable(page));
  }

  @Override
  public void misdirect(int page, int landing) {
    drive.change(NAME, file -> file.misdirectTo(landing));
  }

  @Override
  public void failWriteback() {
    drive.failWriteback(NAME::equals);
  }

  @Override
  public void repair() {
    drive.change(NAME, DriveFile::replaceBadSectors);
  }
}
