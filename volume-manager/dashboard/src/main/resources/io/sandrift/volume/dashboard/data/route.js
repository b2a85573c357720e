// The address holds all that a link should bring back: #/volumes?search=db&sort=-size&page=2.
import { withQuery } from "./api.js";

export function route() {
  const [path, query] = location.hash.slice(1).split("?");
  return { parts: path.split("/").filter(Boolean), query: Object.fromEntries(new URLSearchParams(query)) };
}

/** Changes parameters of the address, and goes to the first page unless told another. Empty ones are removed. */
export function setQuery(changes) {
  const { parts, query } = route();
  location.replace(withQuery(`#/${parts.join("/")}`, { ...query, page: "", ...changes }));
}

/** The parameter if it is a key of `choices`, else `usual`. */
export function chosen(name, choices, usual = "") {
  const value = route().query[name];
  return Object.hasOwn(choices, value) ? value : usual;
}
