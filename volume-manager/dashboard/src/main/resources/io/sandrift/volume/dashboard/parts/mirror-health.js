// The mirrors' part in the cluster's health, and their panel on the Overview.
import { count, listed, many } from "../ui/format.js";
import { column, numberColumn, table } from "../ui/table.js";
import { badge, link, panel, soft } from "../ui/widgets.js";
import { WIDE } from "./backups.js";
import { lagOf, mirrorLink, mirrorState, peerCell, roleBadge, stateTone, stateWord, worstFirst } from "./mirrors.js";

/** @import { Mirror } from "../data/mirrors.js" */

const MAX_ROWS = 5;

/** @type {Record<string, (mirror: Mirror) => string>} */
const CAUSES = {
  split: ({ pair }) => `both this site and ${pair} are active`,
  unreachable: ({ pair }) => `${pair} is unreachable`,
  ended: ({ pair }) => `deleted at ${pair}`,
  outdated: () => "each site waits for the other",
  stopped: () => "copying has stopped",
  switching: () => "no site is active",
  depleted: () => "volumes have left, and are held",
  rewound: () => "the source has gone back in time",
  empty: () => "no volume is mirrored",
  lagging: () => "the lag is too long",
  unknown: ({ pair }) => `${pair} has no standby yet`,
  copying: () => "the standby isn't complete yet",
  incomplete: () => "a chosen volume is left out",
  unavailable: () => "the standby's servers can't serve a volume",
  "name-taken": () => "a volume's name is taken at the standby",
  "no-access": () => "no host could log in after a failover",
};

/**
 * Groups the mirrors that have the same words, the worst first.
 * @param {Mirror[]} mirrors
 * @param {(mirror: Mirror) => string} wordsOf
 * @returns {[string, Mirror[]][]}
 */
function grouped(mirrors, wordsOf) {
  const sorted = worstFirst(mirrors);
  return [...new Set(sorted.map(wordsOf))].map((words) => [words, sorted.filter((each) => wordsOf(each) === words)]);
}

/**
 * One sentence for each reason why mirrors aren't ok.
 * @param {Mirror[]} mirrors
 */
export function mirrorWarnings(mirrors) {
  const troubled = mirrors.filter(({ state }) => state !== "ok");
  return grouped(troubled, (each) => CAUSES[each.cause ?? ""]?.(each) ?? stateWord(each)).map(([words, its]) => ({
    tone: its.some((each) => stateTone(each) === "bad") ? "bad" : "warn",
    text: `${its.length === 1 ? "Mirror" : "Mirrors"} ${listed(its.map(({ name }) => name))}: ${words}`,
  }));
}

const COLUMNS = [
  column("Mirror", (/** @type {Mirror} */ each) => mirrorLink(each.name), { kind: "name" }),
  column("Here", (/** @type {Mirror} */ each) => roleBadge(each.role)),
  column("There", peerCell, WIDE),
  column("State", mirrorState),
  numberColumn("Lag", lagOf),
];

/**
 * Nothing if the cluster has no mirror.
 * @param {Mirror[]} mirrors
 */
export function mirrorsSummary(mirrors) {
  if (mirrors.length === 0) return null;
  const counts = grouped(mirrors, stateWord).map(([word, its]) => link("#/mirrors", badge(`${count(its.length)} ${word}`, stateTone(its[0]))));
  return panel(
    "Mirrors",
    counts,
    table(COLUMNS, worstFirst(mirrors).slice(0, MAX_ROWS), { key: (/** @type {Mirror} */ each) => each.name }),
    mirrors.length > MAX_ROWS && soft(link("#/mirrors", `See all ${many(mirrors.length, "mirror")}`)),
  );
}
