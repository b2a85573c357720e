package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;

/** Drives the dashboard in a browser as its user would: its pages, and the dialog of an action. */
public final class Dashboard {

  /** The text of an action's dialog, before and after the action was run. */
  public record Done(String plan, String command, String outcome) {}

  private final Browser browser;
  private final String admin;

  public Dashboard(Browser browser, String admin) {
    this.browser = browser;
    this.admin = admin;
  }

  /** Goes to a page, such as {@code /volumes?search=db}, and waits until all of it is there. */
  public void open(String page) throws Exception {
    browser.go("http://" + admin + "/#" + page);
    browser.script("document.getElementById('dialog').close()");
    awaitCount(
        "#page > [data-key='" + page.replaceFirst("\\?.*", "") + "']:not(:has(.loading))", 1);
  }

  public int count(String css) throws Exception {
    return browser.script("return " + all(css) + ".length").asInt();
  }

  public void awaitCount(String css, int count) throws Exception {
    browser.await("return " + all(css) + ".length === " + count);
  }

  /** Returns the text of all elements that the selector finds, with single spaces between words. */
  public String text(String css) throws Exception {
    return browser.script("return " + textOf(css)).asText();
  }

  public void awaitText(String css, String part) throws Exception {
    browser.await("return " + textOf(css) + ".includes(`" + part + "`)");
  }

  private static String all(String css) {
    return "[...document.querySelectorAll(`" + css + "`)]";
  }

  private static String textOf(String css) {
    return all(css) + ".map(each => each.innerText).join(' ').replace(/\\s+/g, ' ').trim()";
  }

  /** Opens an action's dialog, fills in fields given as NAME=VALUE, and returns the plan's text. */
  public String plan(String action, String... fields) throws Exception {
    browser.click("#page [data-action=" + action + "]");
    for (String field : fields) {
      String[] parts = field.split("=", 2);
      browser.choose("field-" + parts[0], parts[1]);
    }
    awaitCount("#plan[aria-busy=false]", 1);
    return text("#plan");
  }

  /** Submits the dialog, and returns why it was refused; empty if it wasn't. */
  public String submit() throws Exception {
    // A new plan moves the button, and a click at that moment misses it.
    awaitCount("#plan[aria-busy=false]", 1);
    browser.click("#dialog-ok");
    awaitCount("#outcome, #dialog-error .notice", 1);
    return text("#dialog-error");
  }

  /** Plans and runs an action, which must succeed. */
  public Done act(String action, String... fields) throws Exception {
    String plan = plan(action, fields);
    assertThat(submit()).as(action).isEmpty();
    Done done = new Done(plan, text("#command pre"), text("#outcome"));
    browser.script("document.getElementById('dialog-close').click()");
    return done;
  }

  /** Runs a command that the dashboard showed, as a shell splits it into words. */
  public String run(String command) throws Exception {
    List<String> words =
        Tool.run(Duration.ofSeconds(60), "sh", "-c", "printf '%s\\n' " + command)
            .output()
            .lines()
            .toList();
    assertThat(words).startsWith("sandrift").endsWith("--admin", admin);
    return Sandrift.runHere(admin, 0, String.join(" ", words.subList(1, words.size() - 2)));
  }
}
