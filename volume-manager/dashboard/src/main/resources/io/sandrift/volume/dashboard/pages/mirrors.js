// All mirrors, and the clusters that this one is paired with.
import { actionButton } from "../actions/dialog.js";
import { needsDemotion } from "../actions/mirror-demotion.js";
import { demoteSeveral, needsPromotion, promoteSeveral } from "../actions/mirror-several.js";
import { createMirror } from "../actions/mirrors.js";
import { createPairToken, limitPair, pair, quotaText, rateText, unpair } from "../actions/pairs.js";
import { hasRole } from "../data/connection.js";
import { readMirrors } from "../data/mirrors.js";
import { route } from "../data/route.js";
import { age, failure, TEXT, WIDE } from "../parts/backups.js";
import { lagOf, mirrorLink, mirrorProgress, mirrorState, peerCell, roleBadge, worstFirst } from "../parts/mirrors.js";
import { box } from "../ui/dom.js";
import { many, size } from "../ui/format.js";
import { selection } from "../ui/selection.js";
import { buttonColumn, column, numberColumn, pageOf, pager, searchBox, table } from "../ui/table.js";
import { badge, empty, link, loading, onPhone, pageHead, panel, prose, row, small, soft, volumeLink } from "../ui/widgets.js";

/** @import { Mirror, MirrorList, Pair } from "../data/mirrors.js" */

const MAX_NAMED_VOLUMES = 3;

/** @param {Mirror} mirror */
const volumesOf = ({ volumes }) =>
  row(volumes.slice(0, MAX_NAMED_VOLUMES).map(volumeLink), volumes.length > MAX_NAMED_VOLUMES && small(`+${volumes.length - MAX_NAMED_VOLUMES}`));

/** @param {Mirror} mirror */
const stateOf = (mirror) => [
  row(mirrorState(mirror), mirror.problems.slice(1).map(({ cause }) => badge(cause))),
  mirror.advice && box("wide", small(prose(mirror.advice))),
  mirrorProgress(mirror),
];

const MIRRORS = [
  column("Mirror", (/** @type {Mirror} */ each) => [mirrorLink(each.name), onPhone(`${each.role} here`)], { kind: "name" }),
  column("Here", (/** @type {Mirror} */ each) => roleBadge(each.role), WIDE),
  column("There", peerCell, WIDE),
  column("State", stateOf, TEXT),
  numberColumn("Lag", lagOf),
  column("Volumes", volumesOf, WIDE),
  column("Verified", (/** @type {Mirror} */ each) => age(each.verified), WIDE),
];

const PAIRS = [
  column("Site", (/** @type {Pair} */ each) => [each.name, box("wide", small(each.addresses.join(", ")))], { kind: "name" }),
  column("Link", (/** @type {Pair} */ each) => (each.problem ? failure(each.problem) : badge("ok", "good")), TEXT),
  column("Knows this site as", (/** @type {Pair} */ each) => each.localName, WIDE),
  numberColumn("Standby volumes here", (/** @type {Pair} */ each) => size(each.standbyBytes), WIDE),
  numberColumn("Quota", (/** @type {Pair} */ each) => quotaText(each.quotaBytes), WIDE),
  numberColumn("Rate limit", (/** @type {Pair} */ each) => rateText(each.bytesPerSecond), WIDE),
  buttonColumn((/** @type {Pair} */ each) => [limitPair, unpair].map((action) => actionButton(action, each, "quiet"))),
];

/** @param {{ name: string }} item */
const key = ({ name }) => name;

/** @param {Mirror} mirror */
const matches = ({ name, volumes }) => [name, ...volumes].some((each) => each.includes(route().query.search?.toLowerCase() ?? ""));

/**
 * Mirrors outlast a forced unpairing, so they may name a site that has no pair.
 * @param {MirrorList} all
 */
const knownSites = ({ pairs, mirrors }) => [...new Set([...pairs.map(({ name }) => name), ...mirrors.map((mirror) => mirror.pair)])];

/** @param {string[]} sites */
const pairingButtons = (sites) => [actionButton(createPairToken, sites), actionButton(pair, sites)];

const howToBegin = () =>
  empty(
    "A mirror keeps volumes up to date at a second cluster, which can take over after a disaster.",
    soft("To begin, make a token at one site, and pair with it at the other. Then create a mirror where the volumes are."),
    row(pairingButtons([])),
    link("#/manual/mirroring", "Read how mirroring works"),
  );

const ticks = selection();

/**
 * @param {Mirror[]} mirrors
 * @param {string[]} ticked
 */
function selectionBar(mirrors, ticked) {
  const chosen = ticked.length > 0 ? mirrors.filter(({ name }) => ticked.includes(name)) : mirrors;
  return row(
    chosen.some(needsPromotion) && actionButton(promoteSeveral(ticked)),
    chosen.some(needsDemotion) && actionButton(demoteSeveral(ticked)),
    small(ticked.length > 0 ? `${many(ticked.length, "mirror")} selected` : "Or tick some of them."),
  );
}

/** @param {MirrorList} all */
function mirrorsPanel({ mirrors }) {
  if (mirrors.length === 0) return box("panel", empty("There is no mirror yet. Create one at the site that has the volumes."));
  const rows = worstFirst(mirrors.filter(matches));
  const ticked = ticks(pageOf(rows).map(key));
  const maySelect = hasRole("admin");
  return box(
    "panel",
    box("toolbar", searchBox("Search by mirror or volume")),
    maySelect && box("selection", selectionBar(mirrors, ticked.names)),
    table([maySelect && ticked.column, ...MIRRORS], pageOf(rows), { key, none: empty("No mirror matches.") }),
    pager(rows.length),
  );
}

export function mirrorsPage() {
  const all = readMirrors();
  if (!all) return [pageHead("Mirrors"), loading()];
  if (all.pairs.length + all.mirrors.length === 0) return [pageHead("Mirrors"), box("panel", howToBegin())];
  const about = all.unmirroredVolumes > 0 && `${many(all.unmirroredVolumes, "volume has", "volumes have")} no mirror.`;
  return [
    pageHead("Mirrors", { about, actions: actionButton(createMirror, all.pairs, "primary") }),
    mirrorsPanel(all),
    panel("Paired clusters", pairingButtons(knownSites(all)), table(PAIRS, all.pairs, { key })),
  ];
}
