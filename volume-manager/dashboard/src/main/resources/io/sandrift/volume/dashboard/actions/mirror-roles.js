// Move a mirror between its sites: demote it here, or promote it, also by force.
import { refreshed } from "../data/mirrors.js";
import { followMirror, siteOf } from "../parts/mirrors.js";
import { many, time } from "../ui/format.js";
import { checkField, choiceField } from "./fields.js";
import { demote, demotionEffect, demotionForm, demotionWarnings, needsDemotion } from "./mirror-demotion.js";
import { afterPromotion, dataAge, openingPoint, promote, promotionObstacle, promotionWarnings, stopHosts } from "./mirror-promotion.js";

/** @import { Mirror, Point } from "../data/mirrors.js" */

export const demoteMirror = {
  id: "demote-mirror",
  label: "Demote",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror} shown */
  async open(shown) {
    const mirror = await refreshed(shown);
    const { name, role, volumes } = mirror;
    if (!needsDemotion(mirror)) throw new Error(`The role of ${name} at ${siteOf(mirror)} is ${role} already, so there is nothing to change.`);
    const { fields, check } = demotionForm([mirror]);
    return {
      title: `Demote ${name} at ${siteOf(mirror)}`,
      fields,
      /** @param {{ force: boolean, anyway?: boolean }} values */
      plan: (values) => ({
        numbers: [[`Hosts at ${siteOf(mirror)}`, "may log in", "kept out"]],
        warnings: [...demotionWarnings(mirror), check(values).warning],
        notes: [volumes.length > 0 && `Detach the hosts of ${volumes.join(", ")} first.`, demotionEffect(mirror)],
        obstacle: check(values).obstacle,
        command: ["mirror", "demote", name, { force: values.force, yes: values.anyway }],
        run: () => demote(mirror, values.force),
      }),
    };
  },
};

/**
 * The newest first. The empty value leaves the choice to the server, or means that none is made yet.
 * @param {Mirror} mirror
 */
function pointField({ points, opens }) {
  /** @param {Point} point */
  const words = (point) =>
    [point === points.at(-1) ? "The newest" : time(point.taken), many(point.volumeCount, "volume"), point.held && "held"].filter(Boolean).join(", ");
  const choices = [...points].reverse().map((point) => [point.name === opens ? "" : point.name, words(point)]);
  return choiceField("point", "Recovery point", Object.fromEntries(opens ? choices : [["", "Choose one…"], ...choices]), {
    value: "",
    hint: "If the source was overwritten or deleted, choose one from before that. Newer ones stay.",
    when: (/** @type {{ force: boolean }} */ { force }) => force,
  });
}

/**
 * Which data a forced promotion opens.
 * @param {Mirror} mirror
 * @param {Point | undefined} point
 */
function loss(mirror, point) {
  if (point) return `The volumes open as they were ${dataAge(mirror, point)}. Later writes at ${mirror.pair} will be missing.`;
  const isClosed = mirror.role !== "standby" && mirror.role !== "active";
  return isClosed && `The volumes open with this site's data. Any later writes at ${mirror.pair} will be missing.`;
}

export const promoteMirror = {
  id: "promote-mirror",
  label: "Promote",
  role: "admin",
  isDangerous: true,
  /** @param {Mirror} shown */
  async open(shown) {
    const mirror = await refreshed(shown);
    const { name, pair, role, points } = mirror;
    return {
      title: `Promote ${name} at ${siteOf(mirror)}`,
      fields: [
        checkField("force", `Force: take over without ${pair}`),
        role === "standby" && points.length > 0 && pointField(mirror),
        checkField("acceptLoss", "Open the recovery point even if it is marked as damaged"),
      ],
      /** @param {{ force: boolean, point?: string, acceptLoss: boolean }} fields */
      plan({ force, point, acceptLoss }) {
        const opening = openingPoint(mirror, point);
        return {
          numbers: [role !== "active" && ["Open volumes", 0, force && role === "standby" ? (opening?.volumeCount ?? "–") : mirror.volumes.length]],
          warnings: [force && stopHosts([pair]), force && loss(mirror, opening), ...promotionWarnings(mirror, force, opening)],
          notes: [!force && `Without force, nothing is lost, and ${pair} becomes the standby.`],
          obstacle: promotionObstacle(mirror, force, opening),
          command: ["mirror", "promote", name, { force, point, "accept-loss": acceptLoss, yes: force }],
          async run() {
            const result = await promote(mirror, { force, acceptLoss, point: point || undefined });
            return result.isPending ? { ...result, live: followMirror(name) } : { ...result, notes: [...(result.notes ?? []), afterPromotion([pair], force)] };
          },
        };
      },
    };
  },
};
