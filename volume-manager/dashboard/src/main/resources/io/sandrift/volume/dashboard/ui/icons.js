// Line icons on a grid of 20 by 20.
import { make } from "./dom.js";

const RING = "M10 2.5a7.5 7.5 0 1 0 .01 0z";

const PATHS = {
  overview: "M3 3h6v8H3zM12 3h5v4h-5zM12 10h5v7h-5zM3 14h6v3H3z",
  volumes: "M4 5c0-3 12-3 12 0s-12 3-12 0v10c0 3 12 3 12 0V5M4 10c0 3 12 3 12 0",
  sessions: "M7 2v4M13 2v4M5 6h10v3a5 5 0 0 1-10 0zM10 14v4",
  servers: "M3 3h14v6H3zM3 11h14v6H3zM6 6h1M6 14h1",
  load: "M2 11h3l3-7 4 12 3-5h3",
  trends: "M3 3v14h14M6 13l4-4 2 2 5-6",
  classes: "M3 3h7l8 8-7 7-8-8zM7 7h.1",
  repartition: "M3 6h13M13 3l3 3-3 3M17 14H4M7 11l-3 3 3 3",
  history: `${RING}M10 6v4l3 2`,
  users: "M10 3a3 3 0 1 0 .01 0zM4 17c0-7 12-7 12 0",
  alerts: "M3 14c2-1 2-3 2-6a5 5 0 0 1 10 0c0 3 0 5 2 6zM8 17h4",
  backups: "M3 3h14v4H3zM4 7v10h12V7M8 11h4",
  mirrors: "M10 2v16M7 5L2 15h5zM13 5l5 10h-5z",
  disks: `${RING}M10 9a1 1 0 1 0 .01 0z`,
  trash: "M3 5h14M8 5V3h4v2M5 5l1 12h8l1-12",
  manual: "M10 5C8 3 5 3 2 4v12c3-1 6-1 8 1 2-2 5-2 8-1V4c-3-1-6-1-8 1v12",
  menu: "M3 5h14M3 10h14M3 15h14",
  good: `${RING}M7 10l2 2.5 4-5`,
  info: `${RING}M10 9.5V14M10 6.5v.1`,
  warn: "M10 3l8 14H2zM10 8v4M10 14.5v.1",
  bad: `${RING}M7.5 7.5l5 5M12.5 7.5l-5 5`,
};

export const icon = (name) =>
  make("svg", { class: "icon", viewBox: "0 0 20 20", "aria-hidden": "true" }, make("path", { d: PATHS[name] }));
