// Promote or demote several mirrors in one dialog: all that need it, or those that are ticked in the list.
import { get } from "../data/api.js";
import { MIRRORS_PATH, refreshed } from "../data/mirrors.js";
import { lagOf, mirrorLink, siteOf } from "../parts/mirrors.js";
import { box } from "../ui/dom.js";
import { listed, many } from "../ui/format.js";
import { column, table } from "../ui/table.js";
import { notice, soft } from "../ui/widgets.js";
import { checkField } from "./fields.js";
import { demote, demotionEffect, demotionForm, demotionWarnings, needsDemotion } from "./mirror-demotion.js";
import { afterPromotion, dataAge, openingPoint, promote, promotionObstacle, promotionWarnings, stopHosts } from "./mirror-promotion.js";

/** @import { Mirror, MirrorList } from "../data/mirrors.js" */
/** @import { Result } from "./mirror-promotion.js" */

/** A browser opens six connections to a server, and the page needs two of them. */
const MAX_PARALLEL = 4;

/**
 * Calls a function for a few mirrors at once, and returns the results in the same order.
 * @template T
 * @param {Mirror[]} mirrors
 * @param {(mirror: Mirror) => Promise<T>} call
 */
async function inParallel(mirrors, call) {
  /** @type {T[]} */
  const results = [];
  const waiting = mirrors.entries();
  async function work() {
    for (const [index, mirror] of waiting) results[index] = await call(mirror);
  }
  await Promise.all(Array.from({ length: MAX_PARALLEL }, work));
  return results;
}

/**
 * The mirrors as they are now. A site that is known to be unreachable isn't asked, since each request would time out.
 * @param {string[]} ticked empty for all
 * @param {(mirror: Mirror) => boolean} needsChange
 */
async function load(ticked, needsChange) {
  /** @type {MirrorList} */
  const { mirrors } = await get(MIRRORS_PATH);
  const chosen = mirrors.filter((each) => needsChange(each) && (ticked.length === 0 || ticked.includes(each.name)));
  const fresh = (await inParallel(chosen, async (each) => (each.peerRole ? refreshed(each).catch(() => each) : each))).filter(needsChange);
  if (fresh.length === 0) throw new Error("No mirror needs this any more.");
  const others = ticked.filter((name) => !fresh.some((each) => each.name === name));
  return { mirrors: fresh, skipped: others.length > 0 && `These have that role already, and stay as they are: ${listed(others)}.` };
}

/**
 * @param {Mirror[]} mirrors
 * @param {(mirror: Mirror) => string} nameOf
 */
const distinct = (mirrors, nameOf) => [...new Set(mirrors.map(nameOf))];

/** @param {Mirror[]} mirrors */
const otherSites = (mirrors) => distinct(mirrors, ({ pair }) => pair);

/**
 * @param {string} verb
 * @param {Mirror[]} mirrors
 */
const title = (verb, mirrors) => `${verb} ${many(mirrors.length, "mirror")} at ${distinct(mirrors, siteOf).join(" / ")}`;

/**
 * @param {string} verb
 * @param {string[]} ticked
 * @param {Mirror[]} mirrors
 * @param {object} options
 */
const commands = (verb, ticked, mirrors, options) =>
  (ticked.length === 0 ? ["--all"] : mirrors.map(({ name }) => name)).map((which) => ["mirror", verb, which, options]);

/**
 * @param {Mirror[]} mirrors
 * @param {string} heading
 * @param {(mirror: Mirror) => unknown} describe
 * @param {(name: string) => unknown} [showName]
 */
const perMirror = (mirrors, heading, describe, showName = (name) => name) =>
  box(
    "per-mirror",
    table([column("Mirror", (/** @type {Mirror} */ each) => showName(each.name), { kind: "name" }), column(heading, describe)], mirrors, {
      key: (/** @type {Mirror} */ each) => each.name,
    }),
  );

/**
 * Changes each mirror. A failure doesn't stop the others, because a site should switch as many as it can.
 * @param {Mirror[]} mirrors
 * @param {string} done
 * @param {(mirror: Mirror) => Promise<Result>} change
 * @param {string} [next] what to do after a change
 */
async function changeEach(mirrors, done, change, next) {
  /** @type {Result[]} */
  const results = await inParallel(mirrors, (each) => change(each).catch((error) => ({ tone: "bad", text: error.message })));
  const changed = results.filter(({ tone, isPending }) => tone !== "bad" && !isPending).length;
  /** @param {Mirror} mirror */
  function describe(mirror) {
    const { tone, text, notes = [] } = results[mirrors.indexOf(mirror)];
    return notice(tone, text, notes.map((note) => note && soft(note)));
  }
  return {
    tone: changed === 0 ? "bad" : results.every(({ tone }) => tone === "good") ? "good" : "warn",
    text: `${done} ${changed} of ${many(mirrors.length, "mirror")}.`,
    notes: [changed > 0 && next],
    live: () => perMirror(mirrors, "Result", describe, mirrorLink),
  };
}

/** @param {Mirror} mirror */
export const needsPromotion = ({ role, state }) => role !== "active" || state === "split";

/**
 * @param {Mirror} mirror
 * @param {boolean} force
 */
function promotionPlan(mirror, force) {
  const point = openingPoint(mirror);
  const obstacle = promotionObstacle(mirror, force, point);
  const mustChoose = force && mirror.role === "standby" && mirror.points.length > 0;
  return [
    obstacle
      ? notice("bad", obstacle, mustChoose && " Promote it on its own page.")
      : force && point
        ? `${many(point.volumeCount, "volume")}, as of ${dataAge(mirror, point)}`
        : `${many(mirror.volumes.length, "volume")}, with ${mirror.role === "standby" ? `all writes of ${mirror.pair}` : "this site's data"}`,
    !obstacle && promotionWarnings(mirror, force, point).map((warning) => notice("warn", warning)),
  ];
}

/** @param {string[]} ticked empty for all mirrors */
export const promoteSeveral = (ticked) => ({
  id: "promote-several",
  label: ticked.length > 0 ? "Promote" : "Promote all",
  role: "admin",
  isDangerous: true,
  async open() {
    const { mirrors, skipped } = await load(ticked, needsPromotion);
    const sites = otherSites(mirrors);
    return {
      title: title("Promote", mirrors),
      fields: [
        checkField("force", `Force: take over without ${listed(sites)}`),
        checkField("acceptLoss", "Open recovery points even if they are marked as damaged"),
      ],
      /** @param {{ force: boolean, acceptLoss: boolean }} fields */
      plan({ force, acceptLoss }) {
        // Without force, the active site of a split brain has nothing to promote.
        const chosen = mirrors.filter(({ role }) => force || role !== "active");
        const canRun = chosen.some((each) => !promotionObstacle(each, force, openingPoint(each)));
        return {
          warnings: [force && `${stopHosts(sites)} Their later writes will be missing.`],
          notes: [!force && `Without force, nothing is lost, and ${listed(sites)} becomes the standby.`, skipped],
          detail: perMirror(mirrors, "What opens", (each) => promotionPlan(each, force)),
          obstacle: !canRun && "None of them can be promoted like this.",
          commands: commands("promote", ticked, chosen, { force, "accept-loss": acceptLoss, yes: force }),
          run: () => changeEach(chosen, "Promoted", (each) => promote(each, { force, acceptLoss }), afterPromotion(sites, force)),
        };
      },
    };
  },
});

/** @param {Mirror} mirror */
const demotionPlan = (mirror) => [
  `Closes ${listed(mirror.volumes) || "no volume"}. `,
  mirror.lagSeconds != null && `The lag is ${lagOf(mirror)}. `,
  demotionEffect(mirror),
  demotionWarnings(mirror).map((warning) => notice("warn", warning)),
];

/** @param {string[]} ticked empty for all mirrors */
export const demoteSeveral = (ticked) => ({
  id: "demote-several",
  label: ticked.length > 0 ? "Demote" : "Demote all",
  role: "admin",
  isDangerous: true,
  async open() {
    const { mirrors, skipped } = await load(ticked, needsDemotion);
    const { fields, check } = demotionForm(mirrors);
    return {
      title: title("Demote", mirrors),
      fields,
      /** @param {{ force: boolean, anyway?: boolean }} values */
      plan: (values) => ({
        warnings: [check(values).warning],
        notes: ["Detach the hosts of their volumes first.", skipped],
        detail: perMirror(mirrors, "What happens", demotionPlan),
        obstacle: check(values).obstacle,
        commands: commands("demote", ticked, mirrors, { force: values.force, yes: values.anyway }),
        run: () => changeEach(mirrors, "Demoted", (each) => demote(each, values.force)),
      }),
    };
  },
});
