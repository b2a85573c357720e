package io.sandrift.acceptance.distribution;

import io.sandrift.acceptance.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code one_link.py} in {@code src/test/python}, as root, for about three minutes. */
@Tag("S2")
@Tag("long")
class OneLinkIT {

  @Test
  @Timeout(1500)
  void crowdedWritersAreMovedAndTheirDataFollowWithoutAFalseAlert() throws Exception {
    PythonScripts.requireNamespaces();

    PythonScripts.runOnMachines("one_link.py");
  }
}
