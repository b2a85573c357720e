// A server's log and its settings in force. The server has removed the secrets.
import { errorOf, isNotFound, read } from "../data/queries.js";
import { route } from "../data/route.js";
import { box, make } from "../ui/dom.js";
import { column, searchBox, table } from "../ui/table.js";
import { empty, link, loading, notice, soft } from "../ui/widgets.js";

const LOG_SECONDS = 5;
const MAX_ENTRIES = 300;

/** @param {string} text */
const matches = (text) => text.toLowerCase().includes((route().query.search ?? "").toLowerCase());

/**
 * @param {string} path
 * @param {number} seconds
 * @param {string} label
 * @param {(answer: any) => unknown} draw
 */
function part(path, seconds, label, draw) {
  const answer = read(path, [], { seconds });
  if (isNotFound(path)) return notice("warn", errorOf(path).message);
  return box("panel", box("toolbar", searchBox(label)), answer ? draw(answer) : loading());
}

/**
 * An entry begins with its time in nanoseconds, and its level. Milliseconds are enough to show.
 * @param {string} entry
 */
function logEntry(entry) {
  const tone = { WARN: "warn", ERROR: "bad" }[entry.split(" ", 2)[1]];
  return make("pre", { class: tone }, entry.replace(/^([\d-]+)T([\d:]+(?:\.\d{3})?)\d*Z/, "$1 $2"));
}

/** @param {string} id */
export const logTab = (id) =>
  part(`/v1/servers/${id}/log`, LOG_SECONDS, "Search the log", (/** @type {{ log: string }} */ { log }) => {
    // The lines of a stack trace are indented, and belong to the entry above them.
    const entries = log.trimEnd().split(/\n(?! )/).filter(matches).slice(-MAX_ENTRIES).reverse();
    return [
      soft("The latest entries, the newest first, with times in UTC. The machine's journal has the whole log."),
      entries.length > 0 ? box("log", entries.map(logEntry)) : empty("No entry matches."),
    ];
  });

const SETTING_COLUMNS = [
  column("Setting", (/** @type {string[]} */ [key]) => make("code", {}, key), { kind: "name" }),
  column("Value in force", (/** @type {string[]} */ [, value]) => value || "–", { kind: "text" }),
];

/** @param {string} id */
export const settingsTab = (id) =>
  part(`/v1/servers/${id}/settings`, 60, "Search the settings", ({ settings }) => [
    soft("The server read these when it started. See ", link("#/manual/settings", "what they mean"), ", and ", link("#/manual/configuration", "how to change one"), "."),
    table(SETTING_COLUMNS, Object.entries(settings).filter((pair) => matches(pair.join(" "))), { key: (/** @type {string[]} */ [key]) => key, none: empty("No setting matches.") }),
  ]);
