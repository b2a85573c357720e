// Space used, provisioned and left, of the cluster or of one server.
import { box } from "../ui/dom.js";
import { duration, percent, size } from "../ui/format.js";
import { gauge, meter, small } from "../ui/widgets.js";

const YEAR_SECONDS = 365 * 86400;

export function untilFull({ growthBytesPerDay, fullInSeconds }) {
  if (fullInSeconds == null) return growthBytesPerDay == null ? "–" : "not filling";
  return fullInSeconds > YEAR_SECONDS ? "over a year" : duration(fullInSeconds);
}

const usedGauge = ({ usedBytes, capacityBytes }) => gauge(usedBytes / capacityBytes, "Space used");

export const usedCell = (space) =>
  space?.capacityBytes
    ? box("with-meter", size(space.usedBytes), small(` of ${size(space.capacityBytes)}`), usedGauge(space))
    : "–";

function forecastNote({ growthBytesPerDay, fullInSeconds, basisSeconds, fullFirst }) {
  if (growthBytesPerDay == null) return "too early for a forecast";
  const growth = fullInSeconds == null ? "" : `${fullFirst ? `${fullFirst}: ` : ""}+${size(growthBytesPerDay)} a day, `;
  return `${growth}by the last ${duration(basisSeconds)}`;
}

/** For `figures`: what hosts can still write with the usual two copies, or with those that volumes have. */
function writableFigures({ writable }) {
  const its = writable?.find(({ copies }) => copies === 2) ?? writable?.at(-1);
  if (!its) return [];
  const safe = its.safeBytes == null ? "" : `; ${size(its.safeBytes)} if a lost server must still be rebuilt`;
  return [["Hosts can write", size(its.bytes), `with ${its.copies === 1 ? "1 copy" : `${its.copies} copies`}${safe}`]];
}

/** For `figures`. */
export function capacityFigures(space) {
  if (!space?.capacityBytes) return ["Used", "Provisioned", "Time until full"].map((name) => [name, "–"]);
  const promised = space.promisedBytes / space.capacityBytes;
  return [
    ["Used", size(space.usedBytes), `${size(space.freeBytes)} free`, usedGauge(space)],
    ...(space.savedBytes ? [["Saved", size(space.savedBytes), "by compression, until hosts overwrite those data"]] : []),
    ...writableFigures(space),
    [
      "Provisioned",
      size(space.promisedBytes),
      `${percent(promised)} of ${size(space.capacityBytes)}`,
      meter(promised, "Space provisioned", promised > 1 ? "warn" : ""),
    ],
    ["Time until full", untilFull(space), forecastNote(space)],
  ];
}
