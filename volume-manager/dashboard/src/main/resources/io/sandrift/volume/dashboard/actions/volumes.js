// Create, clone, grow and replicate volumes.
import { get, send, withQuery } from "../data/api.js";
import { classNames, usedBytesOf } from "../data/cluster.js";
import { hasRole } from "../data/connection.js";
import { parseNewSize, parseSize } from "../data/parse.js";
import { read } from "../data/queries.js";
import { exactSize, many, size } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { link, row, stateBadge } from "../ui/widgets.js";
import { acceptLossField, checkField, choiceField, textField } from "./fields.js";

const COPIES = asChoices([1, 2, 3]);
const SIZE_RANGE = [2 ** 20, 2 ** 46];
const ANY_HINT = "With any, its data may move between fast and slow disks.";

export const getVolume = (name) => get(`/v1/volumes/${name}`);

/** What promising so many more bytes, or fewer, means for the cluster's space. */
export async function promising(bytes) {
  const addBytes = Math.max(0, bytes);
  const { promisedBytes, capacityBytes, warnings } = await get(withQuery("/v1/capacity", { addBytes }));
  const before = promisedBytes - addBytes;
  return {
    promised: [`Provisioned, of ${size(capacityBytes)} capacity`, size(before), size(Math.max(0, before + bytes))],
    warnings: bytes > 0 ? warnings : [],
  };
}

function volumeSize(wantedBytes, blockBytes) {
  const bytes = Math.ceil(wantedBytes / blockBytes) * blockBytes;
  const [least, most] = SIZE_RANGE;
  if (bytes < least || bytes > most)
    throw new Error(`A volume has ${size(least)} to ${size(most)}, not ${size(bytes)}.`);
  return bytes;
}

const nameField = (value) => textField("name", "Name", { value, hint: "Lower-case letters, digits and hyphens." });

async function classField(value) {
  const suggestions = classNames(await get("/v1/policies"));
  return textField("serviceClass", "Service class", { value, suggestions, hint: "A new name makes a new class." });
}

const cacheField = (value) =>
  choiceField("cacheMode", "Cache mode", asChoices(["write-through", "write-back", "auto"]), {
    value,
    hint: "Write-back is faster, but only for hosts that flush. Auto is write-back for all but ESXi.",
  });

async function diskClassField(value) {
  const names = ((await get("/v1/disks")).classes ?? []).map(({ diskClass }) => diskClass);
  return choiceField("diskClass", "Disk class", asChoices(["any", ...names, value]), { value, hint: ANY_HINT });
}

async function create(spec) {
  // The API answers a repeated creation with the volume that exists, which is not what a person means here.
  if (await getVolume(encodeURIComponent(spec.name)).catch(() => null))
    throw new Error(`Volume ${spec.name} exists already. Choose another name.`);
  const { name, sizeBytes, replicas, warnings } = await send("POST", "/v1/volumes", spec);
  const { open } = await get(`/v1/volumes/${name}/access`);
  const mayAllow = hasRole("admin");
  return {
    text: `Volume ${name} is created: ${size(sizeBytes)}, ${many(replicas, "copy", "copies")}.`,
    notes: [open ? "Every host may mount it." : `No host may mount it until ${mayAllow ? "you allow" : "an admin allows"} one.`],
    warnings,
    next: open || !mayAllow ? link(`#/volumes/${name}`, `Open ${name}`) : link(`#/volumes/${name}/access`, "Allow a host"),
  };
}

export const createVolume = {
  id: "create-volume",
  label: "Create volume",
  role: "operator",
  open: async () => ({
    title: "Create a volume",
    fields: [
      nameField(),
      textField("wanted", "Size", { value: "10 GiB", hint: "It takes space only as it is written." }),
      choiceField("replicas", "Copies", COPIES, {
        value: (await get("/v1/volume-defaults")).replicas,
        hint: "Copies, each on another server.",
      }),
      await classField("default"),
      cacheField((await get("/v1/volume-defaults")).cacheMode),
      textField("diskClass", "Disk class", { value: "any", suggestions: ["any", "ssd", "hdd"], hint: ANY_HINT }),
      checkField("open", "Open it to every host"),
      checkField("multipath", "Its hosts run multipathing"),
    ],
    async plan({ name, wanted, replicas, serviceClass, cacheMode, diskClass, open, multipath }) {
      // Naming the one copy of a single server would keep the volume from getting another when a server joins.
      const isOnlyChoice = replicas === "1" && (await get("/v1/volume-defaults")).replicas === 1;
      const copies = !isOnlyChoice && { replicas: Number(replicas) };
      const pinned = diskClass !== "any" && { diskClass };
      const sizeBytes = volumeSize(await parseSize(wanted), 512);
      const { promised, warnings } = await promising(sizeBytes * replicas);
      const flags = {
        size: exactSize(sizeBytes),
        replicas: copies && replicas,
        "service-class": serviceClass !== "default" && serviceClass,
        "cache-mode": cacheMode,
        "disk-class": pinned && diskClass,
        open,
        multipath,
      };
      return {
        numbers: [promised],
        warnings,
        notes: [replicas === "1" && "With one copy, the volume is unavailable while any of its servers is down."],
        command: ["volume", "create", name, flags],
        run: () => create({ name, sizeBytes, ...copies, serviceClass, multipath, cacheMode, ...pinned, ...(open && { open }) }),
      };
    },
  }),
};

/** `source` is a snapshot or a volume. */
async function cloneForm(source, parent, suggested) {
  const { promised, warnings } = await promising(source.sizeBytes * parent.replicas);
  return {
    title: `Clone ${source.name}`,
    fields: [
      nameField(suggested),
      await classField(parent.serviceClass),
      checkField("independent", "Copy the data, so that it shares nothing"),
      acceptLossField(source),
    ],
    plan: ({ name, serviceClass, independent, acceptLoss }) => ({
      numbers: [source.clones && !independent && ["Clones", source.clones.length, source.clones.length + 1], promised],
      warnings,
      notes: [
        independent
          ? "The servers copy the data in the background. It can be mounted when they are done."
          : "The clone is writable at once, and shares its origin's space.",
        "It has its own access list.",
      ],
      command: [
        "volume",
        "create",
        name,
        {
          from: source.name,
          "service-class": serviceClass !== parent.serviceClass && serviceClass,
          independent,
          "accept-loss": acceptLoss,
        },
      ],
      run: () => create({ name, from: source.name, serviceClass, ...(independent && { independent }), ...(acceptLoss && { acceptLoss }) }),
    }),
  };
}

export const cloneSnapshot = {
  id: "clone",
  label: "Clone",
  role: "operator",
  async open(snapshot) {
    const [volume] = (snapshot.reservedName ?? snapshot.name).split(":");
    return cloneForm(snapshot, await getVolume(volume), snapshot.name.replace(/(~\w+)?:/, "-"));
  },
};

export const cloneVolume = {
  id: "clone-volume",
  label: "Clone",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    return cloneForm(volume, volume, `${name}-clone`);
  },
};

export const growVolume = {
  id: "grow",
  label: "Grow",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    const sizes = (after) => ["Size", size(volume.sizeBytes), size(after)];
    return {
      title: `Grow ${name}`,
      fields: [
        textField("wanted", "New size", {
          placeholder: `more than ${size(volume.sizeBytes)}`,
          hint: "Or +5 GiB to add that much. A volume can't shrink again.",
        }),
      ],
      async plan({ wanted }) {
        const sizeBytes = volumeSize(await parseNewSize(wanted, volume.sizeBytes), volume.blockBytes);
        if (sizeBytes <= volume.sizeBytes) throw new Error(`Give more than the present ${size(volume.sizeBytes)}.`);
        const { promised, warnings } = await promising((sizeBytes - volume.sizeBytes) * volume.replicas);
        return {
          numbers: [sizes(sizeBytes), promised],
          warnings,
          command: ["volume", "resize", name, { size: exactSize(sizeBytes) }],
          async run() {
            const grown = await send("PUT", `/v1/volumes/${name}/properties`, { sizeBytes });
            return {
              text: `${name} has grown.`,
              numbers: [sizes(grown.sizeBytes)],
              warnings: grown.warnings,
              notes: ["On its hosts, run iscsiadm -m session --rescan, then resize2fs or xfs_growfs."],
            };
          },
        };
      },
    };
  },
};

export const setClass = {
  id: "class",
  label: "Change class",
  role: "operator",
  async open(name) {
    const [volume, policies] = await Promise.all([getVolume(name), get("/v1/policies")]);
    const classes = (after) => [["Service class", volume.serviceClass, after]];
    return {
      title: `Service class of ${name}`,
      fields: [await classField(volume.serviceClass)],
      plan: ({ serviceClass }) => ({
        numbers: classes(serviceClass),
        notes: ["The class's limits apply at once, and its policy to new logins."],
        warnings: [!classNames(policies).includes(serviceClass) && `No volume or policy has the class ${serviceClass}.`],
        command: ["volume", "set", name, { "service-class": serviceClass }],
        async run() {
          const { warnings } = await send("PATCH", `/v1/volumes/${name}`, { serviceClass });
          return { text: `${name} has the class ${serviceClass}.`, numbers: classes(serviceClass), warnings };
        },
      }),
    };
  },
};

export const setDiskClass = {
  id: "disk-class",
  label: "Change disk class",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    const { mode } = await get("/v1/balance");
    return {
      title: `Disk class of ${name}`,
      fields: [await diskClassField(volume.diskClass)],
      plan: ({ diskClass }) => ({
        numbers: [["Disk class", volume.diskClass, diskClass]],
        notes: [volume.relatives && "The volumes that share its data change too."],
        warnings: [mode !== "full" && "Its data move only once the mode on the Load page is full."],
        command: ["volume", "set", name, { "disk-class": diskClass }],
        async run() {
          await send("PATCH", `/v1/volumes/${name}`, { diskClass });
          return { text: `${name} has the disk class ${diskClass}.` };
        },
      }),
    };
  },
};

export const setCacheMode = {
  id: "cache-mode",
  label: "Change cache mode",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    const modes = (after) => [["Cache mode", volume.cacheMode, after]];
    return {
      title: `Cache mode of ${name}`,
      fields: [cacheField(volume.cacheMode)],
      plan: ({ cacheMode }) => ({
        numbers: modes(cacheMode),
        warnings: [
          cacheMode === "write-back" && "ESXi and XCP-ng don't flush, so a power cut loses their last writes.",
          cacheMode === "auto" && "XCP-ng doesn't flush, so a power cut loses its last writes.",
        ],
        notes: [
          volume.cacheMode === "write-through" &&
            cacheMode !== volume.cacheMode &&
            "A connected host stays write-through until it has rescanned the disk, and flushes.",
        ],
        command: ["volume", "set", name, { "cache-mode": cacheMode }],
        async run() {
          const { warnings } = await send("PATCH", `/v1/volumes/${name}`, { cacheMode });
          return { text: `${name} has the cache mode ${cacheMode}.`, numbers: modes(cacheMode), warnings };
        },
      }),
    };
  },
};

export const setCompression = {
  id: "compression",
  label: "Change compression",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    const hint = "Cold compresses the data that nobody has written for a week.";
    const estimate = volume.compression === "off" && (await get(`/v1/volumes/${name}/compression-estimate`).catch(() => null));
    return {
      title: `Compression of ${name}`,
      fields: [choiceField("compression", "Compression", asChoices(["off", "cold"]), { value: volume.compression, hint })],
      plan: ({ compression }) => ({
        numbers: [
          ["Compression", volume.compression, compression],
          ...(estimate && compression === "cold" ? [["All copies, once cold", size(estimate.usedBytes), `about ${size(estimate.compressedBytes)}`]] : []),
        ],
        notes: [volume.relatives && "The volumes that share its data change too."],
        warnings: [compression === "cold" && "Reads of compressed data are slower, and overwriting them takes new space."],
        command: ["volume", "set", name, { compression }],
        async run() {
          const { warnings } = await send("PATCH", `/v1/volumes/${name}`, { compression });
          return { text: `${name} has the compression ${compression}.`, warnings };
        },
      }),
    };
  },
};

export const setLocality = {
  id: "locality",
  label: "Change locality",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    const { mode } = await get("/v1/balance");
    const hint = "Local keeps a whole copy at its host's server. Auto does so once a single host uses it.";
    return {
      title: `Locality of ${name}`,
      fields: [choiceField("locality", "Locality", asChoices(["auto", "local", "striped"]), { value: volume.locality, hint })],
      plan: ({ locality }) => ({
        numbers: [["Locality", volume.locality, locality]],
        warnings: [mode !== "full" && locality !== "striped" && "Its data move only once the mode on the Load page is full."],
        command: ["volume", "set", name, { locality }],
        async run() {
          const { warnings } = await send("PATCH", `/v1/volumes/${name}`, { locality });
          return { text: `${name} has the locality ${locality}.`, warnings };
        },
      }),
    };
  },
};

function replicaProgress(name) {
  const redundancy = read(`/v1/volumes/${name}`, ["maps"], { seconds: 1 })?.redundancy;
  return redundancy && row(stateBadge(redundancy.state), redundancy.summary);
}

export const setReplicas = {
  id: "replicas",
  label: "Change copies",
  role: "operator",
  async open(name) {
    const volume = await getVolume(name);
    const counts = (after) => [
      ["Copies", volume.replicas, after.replicas],
      ["Needed in sync for writes", volume.minInSync, after.minInSync],
    ];
    const data = usedBytesOf(volume.countedAt ? await getVolume(volume.countedAt) : volume);
    return {
      title: `Copies of ${name}`,
      fields: [
        choiceField("replicas", "Copies", COPIES, { value: volume.replicas }),
        choiceField("minInSync", "Minimum in sync", COPIES, {
          value: volume.minInSync,
          hint: "Writes wait while fewer are in sync.",
        }),
      ],
      async plan(values) {
        const wanted = { replicas: Number(values.replicas), minInSync: Number(values.minInSync) };
        // Unless somebody has chosen the minimum, the server lets it follow the copies.
        const isChosen = wanted.minInSync !== volume.minInSync;
        if (isChosen && wanted.minInSync > wanted.replicas)
          throw new Error("The minimum in sync can't be more than the copies.");
        const added = wanted.replicas - volume.replicas;
        const { promised, warnings } = await promising(added * volume.sizeBytes);
        return {
          numbers: [
            ...counts(wanted).slice(0, isChosen ? 2 : 1),
            ["Used by all copies", size(data * volume.replicas), size(data * wanted.replicas)],
            promised,
          ],
          notes: [
            added > 0 && `${size(added * data)} is copied while the volume stays in use.`,
            added !== 0 && !isChosen && "Unless it was chosen, the minimum in sync is 2 with three copies, and otherwise 1.",
          ],
          warnings: [
            ...warnings,
            added < 0 && wanted.replicas === 1 && "With one copy, a lost disk means lost data.",
            wanted.minInSync > volume.replicas && "Writes wait until the new copies are in sync.",
            volume.relatives &&
              `It shares its copies with ${many(volume.relatives.count, "related volume")}, which change with it.`,
          ],
          command: ["volume", "set", name, { replicas: wanted.replicas, "min-in-sync": isChosen && wanted.minInSync }],
          async run() {
            const changed = await send("PATCH", `/v1/volumes/${name}`, isChosen ? wanted : { replicas: wanted.replicas });
            return {
              text: `${name} is set to ${many(changed.replicas, "copy", "copies")}.`,
              numbers: counts(changed),
              warnings: changed.warnings,
              live: () => replicaProgress(name),
            };
          },
        };
      },
    };
  },
};
