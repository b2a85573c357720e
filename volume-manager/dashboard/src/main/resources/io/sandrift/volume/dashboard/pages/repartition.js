// Plans that move partitions, and how far they are.
import { actionButton } from "../actions/dialog.js";
import { cancelPlan, makePlan, pausePlan, resumePlan, undoPlan } from "../actions/repartition.js";
import { isUnderWay, readPlans } from "../data/cluster.js";
import { read } from "../data/queries.js";
import { count, duration, many, rate, size } from "../ui/format.js";
import { buttonColumn, column, numberColumn, pageOf, pager, table } from "../ui/table.js";
import { empty, facts, meter, moment, pageHead, panel, soft, stateBadge } from "../ui/widgets.js";

const ACTIONS = { running: [pausePlan, cancelPlan], paused: [resumePlan, cancelPlan], done: [undoPlan] };

const buttons = (plan, kind) => ACTIONS[plan.state]?.map((action) => actionButton(action, plan.id, kind));

const COLUMNS = [
  column("Plan", ({ id, purpose, note }) => [`${id}: ${purpose}`, note && soft(note)], { kind: "text" }),
  column("State", (plan) => stateBadge(plan.state)),
  numberColumn("Partitions", (plan) => count(plan.moves), { kind: "wide" }),
  numberColumn("Data", (plan) => size(plan.bytes), { kind: "wide" }),
  column("By", (plan) => plan.by, { kind: "wide" }),
  column("Started", (plan) => moment(plan.created), { kind: "wide" }),
  column("Ended", (plan) => plan.ended && moment(plan.ended), { kind: "wide" }),
  buttonColumn((plan) => buttons(plan, "quiet")),
];

function progressPanel(plan) {
  const {
    bytesMoved = 0,
    movesMade = 0,
    currentBytesPerSecond,
    secondsLeft,
    servers = [],
  } = read(`/v1/repartition/plans/${plan.id}`, ["plans"], { seconds: 2 }) ?? {};
  const activity = (each) => [
    each.server,
    [each.activity, each.totalBytes > 0 && `, ${size(each.copiedBytes)} of ${size(each.totalBytes)}`],
  ];
  return panel(
    `Plan ${plan.id}: ${plan.purpose}`,
    [stateBadge(plan.state), buttons(plan)],
    meter(plan.bytes ? bytesMoved / plan.bytes : movesMade / plan.moves, "Progress"),
    facts({
      Moved: `${count(movesMade)} of ${many(plan.moves, "partition")}, ${size(bytesMoved)} of ${size(plan.bytes)}`,
      Rate: currentBytesPerSecond > 0 && rate(currentBytesPerSecond),
      "Time left": secondsLeft > 0 && duration(secondsLeft),
      Note: plan.note,
      ...Object.fromEntries(servers.map(activity)),
    }),
  );
}

export function repartitionPage() {
  const plans = readPlans();
  const ended = plans?.filter((plan) => !isUnderWay(plan));
  return [
    pageHead("Repartition", {
      about: "Moves data between servers while volumes stay in use. You see the plan before it runs.",
      actions: actionButton(makePlan, null, "primary"),
    }),
    plans?.filter(isUnderWay).map(progressPanel),
    panel(
      "Earlier plans",
      null,
      table(COLUMNS, pageOf(ended), { key: (plan) => plan.id, none: empty("No plan has ended yet.") }),
      pager(ended?.length),
    ),
  ];
}
