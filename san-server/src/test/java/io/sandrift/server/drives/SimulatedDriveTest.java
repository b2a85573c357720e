package io.sandrift.server.drives;

import io.sandrift.server.store.file.FileLayer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The {@link DriveContract} on the drive in memory. */
@Tag("S12")
class SimulatedDriveTest extends DriveContract {

  private static final String NAME = "file";

  private final Drive drive = new Drive("disk", new Object(), new Random(1), true, (f, at) -> {});

  @TempDir Path directory;

  @Override
  FaultyFile newFile() {
    return new FaultyFile() {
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
    };
  }
}
