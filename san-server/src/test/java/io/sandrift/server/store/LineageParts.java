package io.sandrift.server.store;

import io.sandrift.server.store.unit.UnitRecords;

/** Opens a {@link LineageStore} to the tests in the packages of its parts. */
public final class LineageParts {

  private LineageParts() {}

  public static UnitRecords recordsOf(LineageStore lineage) {
    return lineage.records();
  }
}
