// Label, rename, protect, delete, restore and purge volumes.
import { get, send, withQuery } from "../data/api.js";
import { duration, many, size } from "../ui/format.js";
import { volumeLink } from "../ui/widgets.js";
import { checkField, textField } from "./fields.js";
import { getVolume, promising } from "./volumes.js";

const pairs = (labels = {}) => Object.entries(labels).map(([key, value]) => `${key}=${value}`);

/** The API's change that turns some labels into those of a text. */
function labelChanges(before, text) {
  const changes = Object.fromEntries(Object.keys(before).map((key) => [key, null]));
  for (const word of text.split(/[\s,]+/).filter(Boolean)) {
    const at = word.indexOf("=");
    if (at < 1) throw new Error(`“${word}” is no label. Write KEY=VALUE, such as tier=gold.`);
    changes[word.slice(0, at)] = word.slice(at + 1);
  }
  return Object.entries(changes).filter(([key, value]) => value !== before[key]);
}

function labelForm(kind, { name, labels }) {
  return {
    title: `Labels of ${name}`,
    fields: [
      textField("labels", "Labels", {
        value: pairs(labels).join(" "),
        hint: "Such as tier=gold team=web",
        isOptional: true,
      }),
    ],
    plan(values) {
      const changes = labelChanges(labels, values.labels);
      return {
        obstacle: !changes.length && "Add, change or remove a label.",
        command: [kind, "label", name, ...changes.map(([key, value]) => (value === null ? `${key}-` : `${key}=${value}`))],
        async run() {
          const path = kind === "volume" ? `/v1/volumes/${name}/properties` : `/v1/snapshots/${name}/labels`;
          const changed = await send("PUT", path, { labels: Object.fromEntries(changes) });
          return { text: `${name} has ${many(pairs(changed.labels).length, "label")}.` };
        },
      };
    },
  };
}

export const labelVolume = {
  id: "label",
  label: "Labels",
  role: "operator",
  open: async (name) => labelForm("volume", await getVolume(name)),
};

export const labelSnapshot = {
  id: "label-snapshot",
  label: "Labels",
  role: "operator",
  open: (snapshot) => labelForm("snapshot", snapshot),
};

export const renameVolume = {
  id: "rename",
  label: "Rename",
  role: "admin",
  async open(old) {
    const { target } = await getVolume(old);
    return {
      title: `Rename ${old}`,
      fields: [textField("name", "New name", { hint: "Lower-case letters, digits and hyphens." })],
      plan: ({ name }) => ({
        numbers: [["Name", old, name]],
        notes: [`Its hosts stay connected, and its target stays ${target}.`],
        command: ["volume", "rename", old, name],
        async run() {
          await send("PUT", `/v1/volumes/${old}/name`, { name });
          return { text: `${old} is now ${name}.`, leaveTo: `#/volumes/${name}` };
        },
      }),
    };
  },
};

const protection = (id, label, role, method, states) => ({
  id,
  label,
  role,
  open: (name) => ({
    title: `${label} ${name}`,
    plan: () => ({
      numbers: [["Deletion and rollback", ...states]],
      notes: ["Hosts can write, and snapshots can be deleted, either way. Only an admin can lift the protection."],
      command: ["volume", id, name],
      async run() {
        await send(method, `/v1/volumes/${name}/protection`);
        return { text: `Deletion and rollback of ${name} are ${states[1]}.` };
      },
    }),
  }),
});

export const protectVolume = protection("protect", "Protect", "operator", "PUT", ["allowed", "refused"]);
export const unprotectVolume = protection("unprotect", "Unprotect", "admin", "DELETE", ["refused", "allowed"]);

export const deleteVolume = {
  id: "delete-volume",
  label: "Delete",
  role: "admin",
  isDangerous: true,
  async open(name) {
    const [volume, { retentionSeconds }, { attachments }] = await Promise.all([
      getVolume(name),
      get(withQuery("/v1/trash", { volume: name })),
      get(`/v1/volumes/${name}/attachments`),
    ]);
    const { promised } = await promising(-volume.sizeBytes * volume.replicas);
    const mayBeMounted = Boolean(volume.sessions || volume.missing || attachments.length);
    const snapshots = many(volume.snapshots, "snapshot");
    const { mirror } = volume;
    const mirrored =
      mirror?.role === "active" &&
      !mirror.departed &&
      `It belongs to the mirror ${mirror.name}. Its standby at ${mirror.pair} will leave the mirror too, and go to the trash there later.`;
    return {
      title: `Delete ${name}`,
      fields: [
        textField("typed", `Type “${name}” to confirm`, { isOptional: true }),
        volume.snapshots > 0 && checkField("withSnapshots", `Delete its ${snapshots} too`),
        volume.snapshots > 0 && checkField("keepSnapshots", `Keep its ${snapshots}`, { when: (values) => !values.withSnapshots }),
        (mayBeMounted || volume.snapshots > 0) && checkField("disconnect", "Cut off hosts that have it mounted"),
        retentionSeconds > 0 && checkField("now", "Bypass the trash"),
      ],
      plan({ typed, withSnapshots, keepSnapshots, disconnect, now }) {
        const kept =
          retentionSeconds > 0 &&
          !now &&
          `It can be restored from the trash for ${duration(retentionSeconds)}, unless its space is needed.`;
        return {
          numbers: [
            !volume.relatives && !keepSnapshots && ["Used by all copies", size(volume.allocatedBytes), size(0)],
            ["Sessions", volume.sessions, 0],
            ["Snapshots", volume.snapshots, keepSnapshots ? volume.snapshots : 0],
            promised,
          ],
          warnings: [mirrored, !kept && "Its data are deleted. This can't be undone.", volume.missing],
          notes: [kept, volume.relatives && "Related volumes stay, and keep the data that they share with it."],
          obstacle:
            (volume.protected && "It is protected. Lift that first.") ||
            (typed !== name && "Type the volume's name to confirm.") ||
            (volume.snapshots > 0 && !withSnapshots && !keepSnapshots && "It has snapshots. Tick a box to delete or keep them.") ||
            (mayBeMounted && !disconnect && "It may be in use. Unmount it, or tick the box to cut its hosts off."),
          command: [
            "volume",
            "delete",
            name,
            { yes: true, "with-snapshots": withSnapshots, "keep-snapshots": keepSnapshots, disconnect, now },
          ],
          async run() {
            await send("DELETE", withQuery(`/v1/volumes/${name}`, { withSnapshots, keepSnapshots, disconnect, now }));
            return { text: `Volume ${name} is deleted.`, notes: [kept], leaveTo: "#/volumes" };
          },
        };
      },
    };
  },
};

export const restoreVolume = {
  id: "restore",
  label: "Restore",
  role: "admin",
  open: (trashed) => ({
    title: `Restore ${trashed.name}`,
    fields: [textField("name", "Name", { value: trashed.name })],
    plan: ({ name }) => ({
      notes: ["It comes back with its data, snapshots, schedules and access list, but without reservations or attachments."],
      command: ["volume", "restore", { id: trashed.id, as: name !== trashed.name && name }],
      async run() {
        const { target } = await send("POST", `/v1/trash/${trashed.id}/restore`, { as: name });
        return { text: `${name} is restored, with the target ${target}.`, next: volumeLink(name) };
      },
    }),
  }),
};

function purgeForm(title, id) {
  return {
    title,
    plan: () => ({
      warnings: ["This can't be undone."],
      notes: ["You needn't do this for space: the trash gives way by itself."],
      command: ["trash", "empty", ...(id ? [id] : []), { yes: true }],
      async run() {
        const { purged } = await send("DELETE", id ? `/v1/trash/${id}` : "/v1/trash");
        return { text: `Deleted for good: ${many(purged, "volume")}.` };
      },
    }),
  };
}

export const purgeVolume = {
  id: "purge",
  label: "Purge",
  role: "admin",
  isDangerous: true,
  open: ({ name, id }) => purgeForm(`Delete ${name} for good`, id),
};

export const emptyTrash = {
  id: "empty-trash",
  label: "Empty the trash",
  role: "admin",
  isDangerous: true,
  open: () => purgeForm("Empty the trash"),
};
