package io.sandrift.volume.cli;

import io.sandrift.volume.catalog.VolumeName;

/** Reads volume names; a whole target name ({@code iqn.2026-11.io.sandrift:demo}) is fine too. */
public final class NameConverter extends TextConverter<VolumeName> {
  public NameConverter() {
    super(value -> VolumeName.ofTarget(value).orElseGet(() -> new VolumeName(value)));
  }
}
