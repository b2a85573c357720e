// Begin backups and verifications; promote standby volumes; cancel jobs.
import { get, send, withQuery } from "../data/api.js";
import { time } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { acceptLossField, checkField, choiceField } from "./fields.js";
import { operationProgress } from "./progress.js";

export const targetPath = (target) => `/v1/backup-targets/${encodeURIComponent(target)}`;

export const begin = (path, body, text) => async () => {
  const { id, warnings, before } = await send("POST", path, body);
  return { text, warnings, notes: [before && `To undo it, roll back to the snapshot ${before}.`], live: () => operationProgress(id) };
};

export const backUp = {
  id: "back-up",
  label: "Back up",
  role: "operator",
  async open({ volume, target, writable }) {
    const { damaged } = await get(`/v1/volumes/${volume}`);
    return {
      title: `Back up ${volume}`,
      fields: [
        choiceField("to", "Target", asChoices(writable), { value: target ?? writable[0] }),
        acceptLossField({ name: volume, damaged }),
      ],
      plan: ({ to, acceptLoss }) => ({
        notes: ["The backup stays until you delete it."],
        command: ["backup", "create", volume, { to, "accept-loss": acceptLoss }],
        run: begin(
          `${targetPath(to)}/backups`,
          { volumes: [volume], ...(acceptLoss && { acceptLoss }) },
          `The backup of ${volume} has begun.`,
        ),
      }),
    };
  },
};

export const verify = {
  id: "verify-backups",
  label: "Verify",
  role: "operator",
  open: ({ volume, target }) => ({
    title: `Verify the backups of ${volume}`,
    plan: () => ({
      notes: [`This reads all their data from ${target}.`],
      command: ["backup", "verify", target, volume],
      run: begin(`${targetPath(target)}/verifications`, { volume }, "The verification has begun."),
    }),
  }),
};

export const deleteBackup = {
  id: "delete-backup",
  label: "Delete",
  role: "admin",
  isDangerous: true,
  async open({ target, id, volume, volumeId }) {
    const { backups } = await get(`${targetPath(target)}/backups?volume=${volumeId}`);
    return {
      title: `Delete backup ${id} of ${volume}`,
      plan: () => ({
        warnings: [backups.length === 1 && "This is the volume's only backup there.", "It can't be brought back."],
        command: ["backup", "delete", target, volume, id],
        async run() {
          await send("DELETE", `${targetPath(target)}/backups/${volumeId}/${id}`);
          return { text: "The backup is deleted." };
        },
      }),
    };
  },
};

export const promote = {
  id: "promote",
  label: "Promote",
  role: "admin",
  open: (volume) => ({
    title: `Promote ${volume}`,
    fields: [checkField("force", "Force: also if the rest of its group can't have the same backup")],
    plan: ({ force }) => ({
      warnings: ["The volume opens to hosts, and takes no more backups."],
      command: ["backup", "promote", volume, { force }],
      async run() {
        const answer = await send("POST", withQuery(`/v1/backup-standbys/${volume}/promotion`, { force }));
        if (answer.links) throw new Error("A newer backup is being applied. Repeat when that job has ended.");
        const warnings = [answer.behind, answer.lastError && `There may be a newer backup: ${answer.lastError}`];
        return { text: `${volume} is open to hosts, as of ${time(answer.taken)}.`, warnings: warnings.concat(answer.warnings) };
      },
    }),
  }),
};

export const acceptLoss = {
  id: "accept-loss",
  label: "Accept loss",
  role: "admin",
  isDangerous: true,
  open: (volume) => ({
    title: `Accept ${volume} as it is`,
    plan: () => ({
      warnings: ["Its standbys take the next backup, and the backups from before the loss expire by their rules."],
      command: ["backup", "accept-loss", volume],
      async run() {
        await send("DELETE", `/v1/backup-losses/${volume}`);
        return { text: "The loss is accepted, and a backup has begun." };
      },
    }),
  }),
};

export const cancelJob = {
  id: "cancel-backup-job",
  label: "Cancel job",
  role: "operator",
  open: (job) => ({
    title: "Cancel this job",
    plan: () => ({
      notes: [job.detail],
      command: ["backup", "cancel", job.id],
      async run() {
        await send("DELETE", `/v1/backup-jobs/${job.id}`);
        return { text: "The job is told to end." };
      },
    }),
  }),
};
