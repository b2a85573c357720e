package io.sandrift.deploy.demo;

/** The scripted scenarios that the demo can play. */
enum Scene {
  STORY("story", "Play the story", "Crowded hosts are moved, and then a server is killed."),
  SLOW_DISK("slow-disk", "Slow a disk down", "A disk turns slow, and its work goes elsewhere.");

  /** Its name in the API, and as an option. */
  final String word;

  final String button;
  final String about;

  Scene(String word, String button, String about) {
    this.word = word;
    this.button = button;
    this.about = about;
  }
}
