package io.sandrift.acceptance.mirroring.careless;

/**
 * One kind of thing that happens in the search.
 *
 * @param weight how often it is drawn, compared with the others
 */
record Step(int weight, Action action) {

  interface Action {
    void run() throws Exception;
  }
}
