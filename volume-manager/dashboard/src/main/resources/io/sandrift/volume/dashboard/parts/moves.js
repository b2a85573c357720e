// Moves of sessions and of data in one list, numbered as on the curve of what hosts get.
import { readAssignments, readPlans } from "../data/cluster.js";
import { box, make } from "../ui/dom.js";
import { count, many, shortName, size } from "../ui/format.js";
import { badge, disclosure, link, moment, panel, row, small, soft, stateBadge } from "../ui/widgets.js";
import { delay, readBalance } from "./balance.js";
import { describeDecision } from "./decisions.js";

const MOST_ASSIGNMENTS = 500;
const MOST_OPEN = 5;
const MOST_LISTED = 100;

/** Moves with no longer break between them belong together. */
const BREAK_MILLIS = 20000;

function service(got) {
  if (got.iops > 0) return `${count(got.iops)} IOPS at ${delay(got)}`;
  return got.waitMillis > 0 ? "stalled" : "no requests";
}

const ofSession = (entry) => ({
  at: entry.at,
  words: `move ${shortName(entry.client)} from ${entry.from} to ${entry.to}`,
  isMade: entry.kind === "move",
  draw: () => describeDecision(entry),
});

const ofPlanner = ({ at, action, reason, advice, volume, before, after }) => ({
  at,
  words: action,
  isMade: !advice,
  draw: () => [
    make("p", {}, advice ? badge("advice") : badge("planner", "info"), " ", action),
    box("", small(`Because ${reason}.`)),
    before.iops + before.waitMillis > 0 && small(`${volume || "All hosts"}: ${[before, after].filter(Boolean).map(service).join(" → ")}`),
  ],
});

const ofPlan = ({ id, created, purpose, state, moves, bytes, by }) => ({
  at: created,
  words: `plan ${id}: ${purpose}`,
  isMade: true,
  draw: () => [row(stateBadge(state), link("#/repartition", `Plan ${id}`), purpose), small(`${many(moves, "partition")}, ${size(bytes)}; by ${by}`)],
});

/** One for each session of the latest run of moves, the newest first, with its bytes a second before and after. */
export function readLastMoves() {
  const all = (readAssignments(MOST_ASSIGNMENTS) ?? []).filter(({ kind }) => kind === "move");
  const bySession = new Map();
  for (const [i, { at, session, from, to, gain }] of all.entries()) {
    if (i > 0 && Date.parse(all[i - 1].at) - Date.parse(at) > BREAK_MILLIS) break;
    const last = bySession.get(session) ?? { at, session, from, to, after: gain?.after.bytesPerSecond };
    bySession.set(session, { ...last, before: gain?.before.bytesPerSecond });
  }
  return [...bySession.values()];
}

/** The oldest first. Those that were made since the first of the points have a number. */
export function readMoves(points) {
  let number = 0;
  return [
    ...(readAssignments(MOST_ASSIGNMENTS) ?? []).filter(({ kind }) => kind.startsWith("move")).map(ofSession),
    ...(readBalance()?.decisions ?? []).map(ofPlanner),
    ...(readPlans() ?? []).filter(({ by }) => by !== "the planner").map(ofPlan),
  ]
    .reverse()
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
    .map((move) => ({ ...move, number: move.isMade && Date.parse(move.at) >= Date.parse(points[0]?.at) && ++number }));
}

export function movesPanel(moves) {
  const item = ({ at, words, number, draw }) =>
    make("li", { "data-key": `${at} ${words}` }, box("", moment(at), " ", number && make("b", { class: "pin" }, number)), box("", draw()));
  const list = (some) => make("ol", { class: "feed" }, some.map(item).reverse());
  const earlier = moves.slice(-MOST_LISTED, -MOST_OPEN);
  return panel(
    "Moves of sessions and data",
    link("#/history/decisions", "History"),
    moves.length ? list(moves.slice(-MOST_OPEN)) : soft("Nothing has moved lately. Each move is marked on the curve above."),
    earlier.length > 0 && disclosure(`${earlier.length} earlier`, list(earlier)),
  );
}
