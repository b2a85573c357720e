// Decisions on who is served where, each with its reason and its numbers.
import { box, make } from "../ui/dom.js";
import { micros, percent, rate } from "../ui/format.js";
import { badge, disclosure, empty, facts, loading, moment, row, serverLink, small, stateBadge } from "../ui/widgets.js";
import { sessionLink } from "./sessions.js";

/** What a move off a full link was expected to gain. */
function expectation({ linkBefore, linkAfter, shareToCopy }) {
  const copying = shareToCopy > 0 ? `after copying ${percent(shareToCopy)} of the volume` : "without copying";
  return row(small(`Expected: demand on the busiest link ${percent(linkBefore)} → ${percent(linkAfter)}, ${copying}`));
}

/** What the session got before and after its move. */
function gained({ before, after, hurt }) {
  const change = (figure, format) => `${format(before[figure])} → ${format(after[figure])}`;
  const changes = [
    change("bytesPerSecond", rate),
    `latency ${change("latencyMillis", (millis) => micros(1000 * millis))}`,
    before.failedShare + after.failedShare > 0 && `errors ${change("failedShare", percent)}`,
  ];
  const times = (after.bytesPerSecond / before.bytesPerSecond).toFixed(1);
  return row(
    before.bytesPerSecond > 0 && badge(`${times} × throughput`, hurt ? "warn" : times > 1 ? "good" : ""),
    small(changes.filter(Boolean).join(", ")),
  );
}

export function describeDecision({ kind, session, client, volume, serviceClass, from, to, policy, by, reason, numbers, expected, gain }) {
  const inputs = Object.entries(numbers ?? {})
    .filter(([name]) => !/^(before\.|after\.|link\.(before|after)$|share\.toCopy$)/.test(name))
    .map(([name, value]) => [name, Number(value).toFixed(3)]);
  return [
    row(
      stateBadge(kind),
      client ? [sessionLink(session, client), small(volume)] : serviceClass && `of ${serviceClass}`,
      from && from !== to && [serverLink(from), "→"],
      to ? serverLink(to) : "nobody",
    ),
    expected && expectation(expected),
    gain && gained(gain),
    disclosure(reason, facts({ "Decided by": `${policy} at ${by}`, ...Object.fromEntries(inputs) })),
  ];
}

const decision = (each) =>
  make("li", { "data-key": `${each.at} ${each.kind} ${each.session} ${each.serviceClass}` }, moment(each.at), box("", describeDecision(each)));

export function decisionList(decisions, ifNone) {
  if (!decisions) return loading();
  return decisions.length ? make("ol", { class: "feed" }, decisions.map(decision)) : empty(ifNone);
}
