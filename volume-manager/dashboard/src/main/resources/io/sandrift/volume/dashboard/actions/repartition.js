// Plan, run, pause, cancel and undo moves of partitions.
import { get, send, withQuery } from "../data/api.js";
import { parseRate } from "../data/parse.js";
import { count, duration, exactSize, many, rate, ratio, size } from "../ui/format.js";
import { asChoices, column, numberColumn, table } from "../ui/table.js";
import { disclosure } from "../ui/widgets.js";
import { checkField, choiceField, textField } from "./fields.js";
import { operationProgress } from "./progress.js";

const PLANS = "/v1/repartition/plans";
const MOST_MOVES_SHOWN = 100;

const GOALS = {
  capacity: "Even out the used space",
  load: "Even out the load",
  add: "Give a server its share",
  remove: "Empty a server of data",
};

const MOVE_COLUMNS = [
  column("Volume", (move) => move.volume),
  numberColumn("Partition", (move) => move.partition),
  column("From", (move) => move.from),
  column("To", (move) => move.to),
  numberColumn("Data", (move) => size(move.bytes)),
];

/** Has the servers make a plan. Nothing moves until `start`, which runs exactly that plan. */
export async function previewMoves(request) {
  const { expectedBytesPerSecond, expectedSeconds, ...plan } = await send("POST", "/v1/repartition/plan", request);
  const share = (partitions, bytes, pressure) =>
    `${many(partitions, "partition")}, ${request.rebalance === "load" ? `pressure ${ratio(pressure)}` : size(bytes)}`;
  const speed = expectedSeconds ? `, about ${duration(expectedSeconds)} at ${rate(expectedBytesPerSecond)}` : "";
  return {
    moves: plan.moves,
    summary: `To move: ${many(plan.moves.length, "partition")} with ${size(plan.bytes)}${speed}. Volumes stay in use.`,
    numbers: plan.servers.map((each) => [
      each.server,
      share(each.partitionsBefore, each.usedBytesBefore, each.pressureBefore),
      share(each.partitionsAfter, each.usedBytesAfter, each.pressureAfter),
    ]),
    start: (bytesPerSecond = 0) => send("POST", PLANS, { plan, bytesPerSecond }),
  };
}

const planOutcome = ({ id, state }) => ({
  text: `Plan ${id} is ${state.replace("-", " ")}.`,
  live: () => operationProgress(`repartition-${id}`),
});

export const makePlan = {
  id: "make-plan",
  label: "Plan a repartition",
  role: "operator",
  async open() {
    const { servers } = await get("/v1/servers");
    // Planning surveys every server, so it isn't repeated while the rate is typed.
    const previews = {};
    return {
      title: "Plan a repartition",
      submit: "Run the plan",
      fields: [
        choiceField("goal", "Goal", GOALS),
        choiceField("server", "Server", asChoices(servers.map((server) => server.id)), {
          when: ({ goal }) => goal === "add" || goal === "remove",
        }),
        textField("limit", "Maximum rate", { isOptional: true, placeholder: "none", hint: "For example 100 MiB/s" }),
      ],
      async plan({ goal, server, limit }) {
        const bytesPerSecond = limit ? await parseRate(limit) : 0;
        const { moves, summary, numbers, start } = (previews[`${goal} ${server}`] ??= await previewMoves(
          server ? { [goal]: [server] } : { rebalance: goal },
        ));
        if (!moves.length) return { numbers, obstacle: "Nothing needs to move." };
        return {
          numbers,
          notes: [summary],
          detail: disclosure(
            moves.length > MOST_MOVES_SHOWN ? `The first ${MOST_MOVES_SHOWN} moves` : "Every move",
            table(MOVE_COLUMNS, moves.slice(0, MOST_MOVES_SHOWN)),
          ),
          command: [
            "repartition",
            "run",
            server ? { [goal]: server } : { rebalance: goal },
            { rate: bytesPerSecond && exactSize(bytesPerSecond) },
          ],
          run: async () => planOutcome(await start(bytesPerSecond)),
        };
      },
    };
  },
};

/** `movedAfter` gives how many partitions are at their new place in the end. */
const steer = (verb, label, note, movedAfter, fields = []) => ({
  id: verb,
  label,
  role: "operator",
  async open(id) {
    const plan = await get(`${PLANS}/${id}`);
    return {
      title: `${label} plan ${id}: ${plan.purpose}`,
      submit: `${label} the plan`,
      fields,
      plan: ({ keep }) => ({
        numbers: [[`Partitions moved, of ${count(plan.moves)}`, plan.movesMade, movedAfter(plan, keep)]],
        notes: [note],
        command: ["repartition", verb, id, { keep }],
        run: async () => planOutcome(await send("POST", withQuery(`${PLANS}/${id}/${verb}`, { keep }))),
      }),
    };
  },
});

export const pausePlan = steer(
  "pause",
  "Pause",
  "The copy under way is stopped. What has moved stays.",
  (plan) => plan.movesMade,
);
export const resumePlan = steer("resume", "Resume", "It goes on with the next partition.", (plan) => plan.moves);
export const undoPlan = steer("undo", "Undo", "A new plan moves every partition back.", () => 0);
export const cancelPlan = steer(
  "cancel",
  "Cancel",
  "What has moved goes back, unless you keep it.",
  (plan, keep) => (keep ? plan.movesMade : 0),
  [checkField("keep", "Keep what has moved where it is")],
);
