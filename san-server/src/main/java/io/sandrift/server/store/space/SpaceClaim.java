package io.sandrift.server.store.space;

/** How far a new main extent may go into a store's reserve, and beyond its configured capacity. */
public enum SpaceClaim {
  /** Not at all. */
  FREE_SPACE,

  /** A little, for a unit that is decompressed only for a moment. */
  LOAN,

  /** Further, for a compressed unit that is about to free a larger one. */
  REPAYMENT
}
