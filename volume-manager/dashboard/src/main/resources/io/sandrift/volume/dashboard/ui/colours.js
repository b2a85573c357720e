// Light and dark, and the colours of lines and servers.
import { readCluster } from "../data/cluster.js";
import { redraw } from "../data/queries.js";

const THEME = "sandrift.theme";

/** Readable on both grounds. */
export const COLOURS = ["#3b82d6", "#d9772b", "#2fa372", "#9d68d3", "#b8992a", "#d1558a", "#38a3b5", "#8a6a4c"];
export const GREY = "#8590a0";

/** For those who can't tell the hues apart. */
const DASHES = [[], [7, 3], [2, 2], [9, 3, 2, 3]];

const indexOf = (server) => (readCluster()?.servers ?? []).filter((each) => each.id < server).length;

export const colourOf = (server) => COLOURS[indexOf(server) % COLOURS.length];
export const dashOf = (server) => DASHES[indexOf(server) % DASHES.length];

const systemIsDark = matchMedia("(prefers-color-scheme: dark)");

export const theme = () => document.documentElement.dataset.theme;

function applyTheme() {
  document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? (systemIsDark.matches ? "dark" : "light");
  redraw();
}

export function toggleTheme() {
  localStorage.setItem(THEME, theme() === "dark" ? "light" : "dark");
  applyTheme();
}

systemIsDark.addEventListener("change", applyTheme);
applyTheme();
