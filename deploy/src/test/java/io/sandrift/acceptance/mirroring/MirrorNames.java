package io.sandrift.acceptance.mirroring;

import java.util.List;
import java.util.stream.IntStream;

/** The names of one mirror of {@link MirrorFaultsIT}, its volumes and its routes. */
record MirrorNames(String mirror) {

  String volume(int index) {
    return mirror + "-" + index;
  }

  /** Returns the names of all volumes, each with a suffix such as that of a snapshot. */
  List<String> volumes(String suffix) {
    return IntStream.range(0, BlockImage.VOLUMES).mapToObj(i -> volume(i) + suffix).toList();
  }

  String route(String command) {
    return "/v1/mirrors/" + mirror + "/" + command;
  }
}
