// Add, drain, undrain and remove disks. A disk is named SERVER:DISK.
import { get, send } from "../data/api.js";
import { serverIds } from "../data/cluster.js";
import { many, size } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { checkField, choiceField, textField } from "./fields.js";

export const nameOf = ({ server, name }) => `${server}:${name}`;
export const isDead = ({ state }) => ["missing", "hung", "failed"].includes(state);

const change = (disk, action, body) => send("POST", `/v1/disks/${disk.replace(":", "/")}/${action}`, body);

async function find(name) {
  const disk = (await get("/v1/disks")).disks.find((each) => nameOf(each) === name);
  if (!disk) throw new Error(`There is no disk ${name} any more.`);
  return disk;
}

const moving = (disk) => `${size(disk.usedBytes)} of ${many(disk.volumes, "volume")} move to the server's other disks.`;

const plainField = () => checkField("allowPlain", "Let it hold readable data, even if the cluster encrypts its disks");

export const addDisk = {
  id: "add-disk",
  label: "Add a disk",
  role: "admin",
  open: () => ({
    title: "Add a disk",
    fields: [
      choiceField("server", "Server", asChoices(serverIds())),
      textField("path", "Mount point", { placeholder: "/srv/sandrift/d1" }),
      textField("diskClass", "Class", { isOptional: true, suggestions: ["ssd", "hdd"], hint: "If empty, as Linux says." }),
      plainField(),
    ],
    plan: ({ server, path, diskClass, allowPlain }) => ({
      notes: [
        "The file system must be mounted and empty. It is labelled, and takes copies at once.",
        "To format a new drive instead, run “sandrift disk add /dev/…” as root on its machine.",
      ],
      command: ["disk", "add", path, { server, "disk-class": diskClass || false, "no-encrypt": allowPlain }],
      async run() {
        await send("POST", "/v1/disks", { server, paths: [path], ...(diskClass && { diskClass }), ...(allowPlain && { allowPlain }) });
        return { text: `${path} is a disk of ${server}.` };
      },
    }),
  }),
};

/** The commands that format a drive run as root on its machine, so the dashboard can only show them. */
export const addCommand = "sandrift disk add /dev/NEW_DRIVE";
export const replaceCommand = (disk) => `sandrift disk replace ${disk} /dev/NEW_DRIVE`;

export const drainDisk = {
  id: "drain-disk",
  label: "Drain",
  role: "operator",
  async open(name) {
    const disk = await find(name);
    return {
      title: `Drain ${name}`,
      fields: [],
      plan: () => ({
        notes: [moving(disk), "It gets no new copies."],
        command: ["disk", "drain", name],
        async run() {
          await change(name, "drain");
          return { text: `${name} is being drained.` };
        },
      }),
    };
  },
};

export const undrainDisk = {
  id: "undrain-disk",
  label: "Undrain",
  role: "operator",
  async open(name) {
    const disk = await find(name);
    return {
      title: `Undrain ${name}`,
      fields: [disk.plain === "unwanted" && plainField()],
      plan: ({ allowPlain }) => ({
        notes: ["It takes new copies again."],
        warnings: [disk.name === "data-dir" && "The data directory is usually on the system disk. If that fills or hangs, the whole server is affected."],
        command: ["disk", "undrain", name, { "no-encrypt": allowPlain }],
        async run() {
          await change(name, "undrain", allowPlain ? { allowPlain } : undefined);
          return { text: `${name} takes copies again.` };
        },
      }),
    };
  },
};

export const removeDisk = {
  id: "remove-disk",
  label: "Remove",
  role: "admin",
  async open(name) {
    const disk = await find(name);
    return {
      title: `Remove ${name}`,
      fields: [isDead(disk) && checkField("acceptLoss", "Give it up even if it has the only copy of some data")],
      plan: ({ acceptLoss }) => ({
        notes: isDead(disk) ? ["Its copies are rebuilt from the other servers."] : [moving(disk), "It is then erased."],
        warnings: [isDead(disk) && "Its data are never used again, even if it comes back."],
        command: ["disk", "remove", name, { "accept-loss": acceptLoss }],
        async run() {
          const { lostVolumes } = await change(name, "remove", { acceptLoss: Boolean(acceptLoss) });
          return {
            text: `${name} is being removed. Once it is gone, unmount ${disk.path}; “sandrift disk remove ${name}” on its machine does that for a drive that Sandrift has formatted.`,
            warnings: lostVolumes.map((volume) => `Parts of ${volume} are lost, and wait for a recovery.`),
          };
        },
      }),
    };
  },
};
