// The cluster's health in words.
import { make } from "../ui/dom.js";
import { many } from "../ui/format.js";
import { isSaturated, pressureWords } from "../ui/pressure.js";
import { disclosure, notice, prose, soft } from "../ui/widgets.js";

/** `mirrors` are the warnings about them, which count at once, before any alert has opened. */
export function healthOf({ health, warnings }, mirrors = []) {
  if (health === "failing") return { tone: "bad", title: "Some data can't be reached or written" };
  if (mirrors.some(({ tone }) => tone === "bad")) return { tone: "bad", title: "A mirror needs attention" };
  if (health === "degraded") return { tone: "warn", title: "Something needs attention" };
  if (warnings?.length || mirrors.length) return { tone: "warn", title: "Working, with warnings" };
  return { tone: "good", title: "All is well" };
}

function serverWarning({ id, state, load }) {
  if (state === "suspect") return [`${id} has not answered lately`];
  if (load?.impairment) return [load.impairment.summary];
  return isSaturated(load) ? [`${id} is ${pressureWords(load)}`] : [];
}

/** A server that waits for a recovery has only problems. */
export const findingsOf = ({ findings, problems }) => findings ?? problems.map((summary) => ({ summary }));

const COMPLETE = ["whole", "single-copy"];

/** The listed volumes that are in trouble although the status says that all is well. The two answers differ in age. */
export const unreportedTroubles = ({ health }, volumes) =>
  health === "ok" ? volumes.filter(({ redundancy }) => redundancy && !COMPLETE.includes(redundancy.state)) : [];

export function healthNotice(cluster, servers, unreported = [], mirrors = []) {
  const further = [...servers.flatMap(serverWarning), ...unreported.map(({ name, redundancy }) => `${name}: ${redundancy.summary}`)];
  const { tone, title } = healthOf({ ...cluster, warnings: [...(cluster.warnings ?? []), ...further] }, mirrors);
  // Alerts have a panel of their own.
  const lines = [...findingsOf(cluster).flatMap(({ alert, summary }) => (alert ? [] : [summary])), ...further, ...mirrors.map(({ text }) => text)];
  const notes = cluster.notes.map((note) => soft("Note: ", prose(note)));
  return make(
    "div",
    { id: "health", role: "status", "data-health": cluster.health },
    notice(
      tone,
      make("h2", {}, title),
      lines.length > 0 &&
        make(
          "ul",
          {},
          lines.map((line) => make("li", {}, prose(line))),
        ),
      lines.length > 0 && notes.length > 0 ? disclosure(many(notes.length, "note"), notes) : notes,
    ),
  );
}
