// Makes elements, and updates the document to look like them. Text is never parsed as HTML.

/** Set as properties, not as attributes. */
const PROPERTIES = ["onclick", "oninput", "onchange", "onsubmit", "onkeydown", "onblur", "ontoggle", "checked", "spec"];

export const at = (id) => document.getElementById(id);

const present = (children) =>
  children.flat(Infinity).filter((child) => child != null && child !== false && child !== "");

/** make("p", { class: "soft" }, "text", child). Children may be nested arrays; null and false are left out. */
export function make(tag, attributes = {}, ...children) {
  const element = ["svg", "path"].includes(tag)
    ? document.createElementNS("http://www.w3.org/2000/svg", tag)
    : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name === "style") Object.assign(element.style, value);
    else if (PROPERTIES.includes(name)) element[name] = value;
    else if (value !== false && value != null) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...present(children));
  return element;
}

export const box = (classes, ...children) => make("div", { class: classes }, children);

/** Changes only what differs, so that focus and selection stay. Elements are matched by data-key, else by order. */
export function fill(element, ...children) {
  patchChildren(element, box("", children));
}

const keyOf = (node) => node?.dataset?.key;

function patchChildren(element, wanted) {
  const wantedKeys = new Set([...wanted.children].map(keyOf));
  const keyed = new Map();
  for (const child of [...element.children].filter(keyOf)) {
    if (wantedKeys.has(keyOf(child))) keyed.set(keyOf(child), child);
    else child.remove();
  }
  let next = element.firstChild;
  for (const want of [...wanted.childNodes]) {
    const have = keyOf(want) ? keyed.get(keyOf(want)) : keyOf(next) ? null : next;
    keyed.delete(keyOf(want));
    const isInPlace = have && have === next;
    if (isInPlace) next = next.nextSibling;
    if (have?.nodeName === want.nodeName) {
      if (!isInPlace) element.insertBefore(have, next);
      patch(have, want);
    } else {
      have?.remove();
      element.insertBefore(want, next);
    }
  }
  while (next?.nextSibling) next.nextSibling.remove();
  next?.remove();
}

function patch(have, want) {
  if (want.nodeType === Node.TEXT_NODE) {
    if (have.data !== want.data) have.data = want.data;
    return;
  }
  const { value } = want;
  patchAttributes(have, want);
  for (const name of PROPERTIES) if (have[name] !== want[name]) have[name] = want[name];
  // An element with a spec draws its own children.
  if (!want.spec) patchChildren(have, want);
  if (have.matches("input[value], select") && have !== document.activeElement) have.value = value;
}

function patchAttributes(have, want) {
  for (const { name, value } of want.attributes) {
    if (name !== "style" && have.getAttribute(name) !== value) have.setAttribute(name, value);
  }
  for (const { name } of [...have.attributes]) {
    // The reader opens and closes <details>.
    if (!want.hasAttribute(name) && name !== "open") have.removeAttribute(name);
  }
  if (have.style.cssText !== want.style.cssText) have.style.cssText = want.style.cssText;
}
