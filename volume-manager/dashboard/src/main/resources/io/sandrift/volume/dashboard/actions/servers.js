// Drain, undrain and remove servers, and put them into maintenance.
import { get, send } from "../data/api.js";
import { parseSeconds } from "../data/parse.js";
import { count, many, time } from "../ui/format.js";
import { checkField, textField } from "./fields.js";
import { operationProgress } from "./progress.js";
import { previewMoves } from "./repartition.js";

/** What a stop of the server would mean for data, in sentences; none if nothing depends on it. */
export function stopRisks(server) {
  const { id, onlyCopyOf, onlyCopyOfCount, neededForWritesOf, neededForWritesOfCount, jointStopCost } = server;
  const some = (names, total) => `${many(total, "volume")} (${names.join(", ")}${total > names.length ? ", …" : ""})`;
  return [
    onlyCopyOfCount > 0 &&
      `${id} has the only copy of data in ${some(onlyCopyOf, onlyCopyOfCount)}. While it is stopped, those data can't be reached.`,
    neededForWritesOfCount > 0 &&
      `While ${id} is stopped, writes wait in ${some(neededForWritesOf, neededForWritesOfCount)}.`,
    jointStopCost && `${jointStopCost[0].toUpperCase()}${jointStopCost.slice(1)}.`,
    server.unmovableSessions && `${server.unmovableSessions}.`,
  ].filter(Boolean);
}

async function planOnlyCopies(id) {
  const { onlyCopyOf } = await get(`/v1/servers/${id}`);
  // A request without volumes would mean all of them.
  if (!onlyCopyOf.length) throw new Error(`${id} no longer has the only copy of any data.`);
  return previewMoves({ remove: [id], volumes: onlyCopyOf });
}

export const drainServer = {
  id: "drain",
  label: "Drain",
  role: "operator",
  async open(id) {
    const [server, { servers }] = await Promise.all([get(`/v1/servers/${id}?names=5`), get("/v1/servers")]);
    const others = servers.filter((each) => each.id !== id && each.state === "alive" && !each.draining);
    return {
      title: `Drain ${id}`,
      fields: [
        server.onlyCopyOfCount > 0 &&
          others.length > 0 &&
          checkField("moveData", "Also move the data that have their only copy there"),
      ],
      async plan({ moveData }) {
        const moves = moveData && (await planOnlyCopies(id));
        const after = moves ? { ...server, onlyCopyOfCount: 0 } : server;
        const risks = stopRisks(after);
        return {
          numbers: [
            [`Sessions at ${id}`, count(server.sessions), count(others.length ? 0 : server.sessions)],
            ["Servers that take sessions", others.length + (server.draining ? 0 : 1), others.length],
            ["Volumes with their only copy there", count(server.onlyCopyOfCount), count(after.onlyCopyOfCount)],
          ],
          warnings: [...risks, !others.length && "No other server takes sessions: they have nowhere to go."],
          notes: [
            "Sessions move without an I/O error, and no new ones come.",
            moves ? moves.summary : "Its data stay where they are.",
            !risks.length && "Once that is done, it can be stopped and all data stay available.",
          ],
          command: ["server", "drain", id, { "move-data": moveData }],
          async run() {
            await send("POST", `/v1/servers/${id}/drain?names=5`);
            const started =
              moves &&
              (await moves.start().catch((error) => {
                throw new Error(`${id} is being drained, but its data are not being moved: ${error.message}`);
              }));
            return {
              text: `${id} takes no new sessions.`,
              warnings: risks,
              live: () => [operationProgress(`drain-${id}`), started && operationProgress(`repartition-${started.id}`)],
            };
          },
        };
      },
    };
  },
};

export const undrainServer = {
  id: "undrain",
  label: "Undrain",
  role: "operator",
  open: (id) => ({
    title: `Undrain ${id}`,
    plan: () => ({
      numbers: [["Takes new sessions", "no", "yes"]],
      notes: ["Sessions that were moved away stay where they are until a policy moves them."],
      command: ["server", "undrain", id],
      async run() {
        await send("POST", `/v1/servers/${id}/undrain?names=5`);
        return { text: `${id} takes sessions again.` };
      },
    }),
  }),
};

export const beginMaintenance = {
  id: "maintenance",
  label: "Maintenance",
  role: "operator",
  async open(id) {
    const { servers } = await get("/v1/servers");
    const isListed = servers.some((each) => each.id === id);
    const server = isListed ? await get(`/v1/servers/${id}?names=5`) : { id };
    return {
      title: `Maintenance of ${id}`,
      fields: [textField("length", "For", { value: "4h", hint: "From now, for example 90m or 4h; at most 7d" })],
      async plan({ length }) {
        const seconds = await parseSeconds(length);
        const risks = stopRisks(server);
        const before = server.maintenanceUntil ? time(server.maintenanceUntil) : "–";
        return {
          numbers: [["In maintenance until", before, time(Date.now() + 1000 * seconds)]],
          warnings: risks,
          notes: [
            "Its sessions move away, and its copies are not rebuilt while it is stopped: its volumes have one copy less.",
            "Those copies raise no alert. All other trouble does.",
          ],
          command: ["server", "maintenance", id, { for: length }],
          async run() {
            const begun = await send("PUT", `/v1/servers/${id}/maintenance?names=5`, { seconds });
            return {
              text: `${id} is in maintenance until ${time(begun.maintenanceUntil)}.`,
              warnings: stopRisks(begun),
              live: () => operationProgress(`drain-${id}`),
            };
          },
        };
      },
    };
  },
};

export const endMaintenance = {
  id: "end-maintenance",
  label: "End maintenance",
  role: "operator",
  open: (id) => ({
    title: `End the maintenance of ${id}`,
    plan: () => ({
      numbers: [["Takes new sessions", "no", "yes"]],
      notes: ["If it isn't running, its copies are rebuilt at other servers as after any failure."],
      command: ["server", "maintenance", id, { end: true }],
      async run() {
        await send("DELETE", `/v1/servers/${id}/maintenance?names=5`);
        return { text: `The maintenance of ${id} is over.` };
      },
    }),
  }),
};

export const removeServer = {
  id: "remove-server",
  label: "Remove",
  role: "operator",
  isDangerous: true,
  async open(id) {
    const [server, { total }, { machines }, addressUsers] = await Promise.all([
      get(`/v1/servers/${id}?names=5`),
      get(`/v1/volumes?server=${id}&limit=1`),
      get("/v1/ensemble"),
      get(`/v1/servers/${id}/address-users`),
    ]);
    const cost = machines.find(({ name }) => name === id)?.removalCost;
    const isRunning = server.state !== "gone";
    return {
      title: `Remove ${id} from the cluster`,
      // A preview is a request that the history records, so merely opening the dialog makes none.
      fields: [isRunning && checkField("preview", "Show where its data would move")],
      async plan({ preview }) {
        const moves = preview && (await previewMoves({ remove: [id] }));
        return {
          numbers: [
            ["Sessions", count(server.sessions), "0"],
            ["Volumes with data there", count(total), "0"],
            ...(moves ? moves.numbers : []),
          ],
          notes: [
            cost && `Warning: ${cost}.`,
            ...addressUsers.warnings.map((warning) => `Warning: ${warning}.`),
            isRunning
              ? "Its data move to the other servers, while volumes stay in use. That is refused if they lack the space."
              : "Its copies are declared lost, and rebuilt from the others. That is refused if it has the only copy of a volume in use. Volumes in the trash that have data only there are purged.",
            moves && moves.summary,
            ...addressUsers.notes,
          ],
          command: ["server", "remove", id],
          async run() {
            await send("POST", `/v1/servers/${id}/remove?names=5`);
            return {
              text: `${id} is being emptied.`,
              live: () => operationProgress(`${total ? "remove" : "drain"}-${id}`),
            };
          },
        };
      },
    };
  },
};
