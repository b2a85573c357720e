// Take, publish, roll back to, delete and schedule snapshots.
import { get, send, withQuery } from "../data/api.js";
import { parseCount, parseInterval } from "../data/parse.js";
import { ago, duration, size, sum, time } from "../ui/format.js";
import { volumeLink } from "../ui/widgets.js";
import { acceptLossField, checkField, textField } from "./fields.js";
import { getVolume } from "./volumes.js";

const pathOf = (name) => `/v1/snapshots/${name}`;
const forceField = () => checkField("force", "Force: cut off hosts that have it mounted");

/** A name for a snapshot that is taken now. */
export const timeStamp = () => new Date().toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-");

export const takeSnapshot = {
  id: "take",
  label: "Take snapshot",
  role: "operator",
  async open(volume) {
    const { snapshots } = await getVolume(volume);
    return {
      title: `Take a snapshot of ${volume}`,
      fields: [textField("name", "Name", { value: timeStamp() })],
      plan: ({ name }) => ({
        numbers: [["Snapshots", snapshots, snapshots + 1]],
        notes: [
          "It holds every acknowledged write, but not what hosts still cache. It takes space only as the volume is overwritten.",
        ],
        command: ["snapshot", "create", `${volume}:${name}`],
        async run() {
          const [taken] = (await send("POST", "/v1/snapshots", { names: [`${volume}:${name}`] })).snapshots;
          return { text: `${taken.name} was taken at ${time(taken.taken)}.`, next: volumeLink(taken.name) };
        },
      }),
    };
  },
};

export const deleteSnapshot = {
  id: "delete-snapshot",
  label: "Delete",
  role: "admin",
  isDangerous: true,
  async open({ name }) {
    const { ownBytes, sharedBytes, missing, published, holds = [] } = await get(pathOf(name));
    return {
      title: `Delete ${name}`,
      fields: [published && forceField()],
      plan: ({ force }) => ({
        numbers: [
          ["Its own data, in each copy", size(ownBytes), size(0)],
          ["Shared data", size(sharedBytes), size(sharedBytes)],
        ],
        warnings: ["This can't be undone.", missing, ...holds.map((hold) => `It is held by ${hold.description}.`)],
        notes: ["Clones and other snapshots keep their data."],
        command: ["snapshot", "delete", name, { yes: true, force }],
        async run() {
          await send("DELETE", withQuery(pathOf(name), { force }));
          return {
            text: `${name} is deleted.`,
            notes: [!missing && `${size(ownBytes)} in each copy is freed in the background.`],
          };
        },
      }),
    };
  },
};

export const publishSnapshot = {
  id: "publish",
  label: "Publish",
  role: "operator",
  open: ({ name, volume, sizeBytes }) => ({
    title: `Publish ${name}`,
    plan: () => ({
      numbers: [["Target", "none", `${size(sizeBytes)}, read-only`]],
      notes: [`Every host that may mount ${volume} may mount it too.`],
      command: ["snapshot", "publish", name],
      run: async () => ({ text: `It is published as ${(await send("PUT", `${pathOf(name)}/target`)).target}.` }),
    }),
  }),
};

export const unpublishSnapshot = {
  id: "unpublish",
  label: "Unpublish",
  role: "operator",
  async open({ name }) {
    const { sessions = 0 } = await get(`${pathOf(name)}?sizes=false`);
    return {
      title: `Unpublish ${name}`,
      fields: [forceField()],
      plan: ({ force }) => ({
        numbers: [
          ["Target", "read-only", "none"],
          ["Sessions", sessions, 0],
        ],
        command: ["snapshot", "unpublish", name, { force }],
        async run() {
          await send("DELETE", withQuery(`${pathOf(name)}/target`, { force }));
          return { text: `${name} is no longer published. The snapshot stays.` };
        },
      }),
    };
  },
};

export const rollBack = {
  id: "roll-back",
  label: "Roll back",
  role: "admin",
  isDangerous: true,
  async open({ name, volume, taken, damaged }) {
    const { sessions, snapshots } = await getVolume(volume);
    return {
      title: `Roll ${volume} back to ${name}`,
      fields: [checkField("drop", "Don't keep the present state"), forceField(), acceptLossField({ name, damaged })],
      plan: ({ force, drop, acceptLoss }) => ({
        numbers: [
          ["Data as of", "now", `${time(taken)}, ${ago(taken)}`],
          ["Sessions", sessions, 0],
          ["Snapshots", snapshots, drop ? snapshots : snapshots + 1],
        ],
        notes: [!drop && "The present state is kept as a snapshot.", "Newer snapshots stay."],
        warnings: [
          drop && "What was written since the last snapshot is lost.",
          sessions > 0 &&
            "Log its hosts out first. One that comes back with its file system still mounted will damage it.",
        ],
        command: ["snapshot", "rollback", name, { force, "no-keep": drop, "accept-loss": acceptLoss }],
        async run() {
          const { before } = await send("POST", withQuery(`${pathOf(name)}/rollback`, { force, keep: drop && "false", acceptLoss }));
          return { text: `${volume} is rolled back.${before ? ` ${before.name} holds the state before.` : ""}` };
        },
      }),
    };
  },
};

function compared(before, after) {
  const kept = (schedules) => sum(schedules, (each) => each.keep);
  const reach = (schedules) =>
    schedules.length ? duration(Math.max(...schedules.map((each) => each.keep * each.everySeconds))) : "–";
  return [
    ["Scheduled snapshots kept", kept(before), kept(after)],
    ["They reach back up to", reach(before), reach(after)],
  ];
}

async function scheduleForm(volume, edited) {
  const path = `/v1/volumes/${volume}/schedules`;
  const { schedules } = await get(path);
  const { every = "1h", keep = 24, at = "00:00", zone = "UTC" } = edited ?? {};
  const others = (all) => all.filter((each) => each.every !== edited?.every);
  return {
    title: `Schedule snapshots of ${volume}`,
    submit: "Save",
    fields: [
      textField("every", "Every", { value: every, hint: "For example 15m, 1h, daily or 2 weeks" }),
      textField("keep", "Snapshots to keep", { value: keep }),
      textField("at", "At", { value: at }),
      textField("zone", "Time zone", { value: zone, suggestions: Intl.supportedValuesOf("timeZone") }),
    ],
    async plan(values) {
      const wanted = { ...values, ...(await parseInterval(values.every)), keep: await parseCount(values.keep) };
      if (others(schedules).some((each) => each.every === wanted.every)) throw new Error(`There is a schedule for every ${wanted.every}. Edit that one.`);
      const removal = `'sandrift snapshot schedule remove ${volume} --every ${every}'`;
      return {
        numbers: compared(schedules, [...others(schedules), wanted]),
        warnings: [wanted.every === edited?.every && wanted.keep < keep && `All but its newest ${wanted.keep} snapshots will be deleted.`],
        notes: [
          "A schedule deletes the oldest of its own snapshots.",
          edited && wanted.every !== every && `Those taken every ${every} stay until you delete them. On the command line, also run ${removal}.`,
        ],
        command: ["snapshot", "schedule", volume, { every: wanted.every, keep: wanted.keep, at: wanted.at, "time-zone": wanted.zone }],
        async run() {
          const after = await send("PUT", path, { schedules: [...others((await get(path)).schedules), wanted] });
          return { text: "The schedule is set.", numbers: compared(schedules, after.schedules) };
        },
      };
    },
  };
}

export const addSchedule = { id: "schedule", label: "Add schedule", role: "admin", open: scheduleForm };
export const editSchedule = { id: "edit-schedule", label: "Edit", role: "admin", open: (schedule) => scheduleForm(schedule.volume, schedule) };

export const removeSchedule = {
  id: "unschedule",
  label: "Remove",
  role: "admin",
  async open({ volume, every }) {
    const path = `/v1/volumes/${volume}/schedules`;
    const { schedules } = await get(path);
    return {
      title: `Stop the snapshots of ${volume} every ${every}`,
      plan: () => ({
        numbers: compared(
          schedules,
          schedules.filter((each) => each.every !== every),
        ),
        notes: ["The snapshots that it took stay until you delete them."],
        command: ["snapshot", "schedule", "remove", volume, { every }],
        run: async () => ({
          text: "The schedule is removed.",
          numbers: compared(schedules, (await send("DELETE", `${path}/${every}`)).schedules),
        }),
      }),
    };
  },
};
