// The manual, to which alerts link. Knows only the Markdown that the manual uses.
import { redraw } from "../data/queries.js";
import { at, box, make } from "../ui/dom.js";
import { link, loading, notFound } from "../ui/widgets.js";

const INLINE = /(`[^`]+`|!?\[[^\]]*\]\([^)]+\)|\*\*.+?\*\*|\*\w[^*]*\*)/;
const BLOCK = /^```[^]*?^```|^#.*|^ {4}.*(?:\n+ {4}.*)*|^.+(?:\n(?!- |\d+\. ).+)*/gm;

/** Links that leave the manual's folder stay text. */
function reference(words, target, page) {
  const [, name = page, heading = ""] = target.match(/^(?:([\w-]+)\.md)?(?:#([\w-]+))?$/) ?? [null, null];
  return name ? link(`#/manual/${name}/${heading}`, words) : words;
}

const inline = (text, page) =>
  text.split(INLINE).map((part, index) => {
    if (index % 2 === 0) return part;
    if (part.startsWith("`")) return make("code", {}, part.slice(1, -1));
    if (part.startsWith("**")) return make("b", {}, inline(part.slice(2, -2), page));
    if (part.startsWith("*")) return make("i", {}, part.slice(1, -1));
    const [, words, target] = part.match(/\[([^]*)\]\((.*)\)/);
    return part.startsWith("!") ? make("img", { src: `manual/${target}`, alt: words }) : reference(inline(words, page), target, page);
  });

function table(text, page) {
  const cells = (line) => line.split(/(?<!\\)\|/).slice(1, -1);
  const row = (line, tag) => make("tr", {}, cells(line).map((cell) => make(tag, {}, inline(cell.replaceAll("\\|", "|"), page))));
  const [head, , ...rows] = text.split("\n");
  return box("table", make("table", {}, row(head, "th"), rows.map((line) => row(line, "td"))));
}

function block(text, page) {
  if (text.startsWith("<!--")) return null;
  if (text.startsWith("```")) return make("pre", {}, text.split("\n").slice(1, -1).join("\n"));
  if (text.startsWith("    ")) return make("pre", {}, text.replace(/^ {4}/gm, ""));
  if (text.startsWith("|")) return table(text, page);
  const [, mark, rest] = text.match(/^(#+|-|\d+\.) ([^]*)/) ?? [];
  if (!mark) return make("p", {}, inline(text, page));
  if (mark === "-") return make("ul", {}, make("li", {}, inline(rest, page)));
  if (mark.endsWith(".")) return make("ol", { start: parseInt(mark, 10) }, make("li", {}, inline(rest, page)));
  const anchor = rest.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-");
  return make(`h${mark.length}`, { id: `manual-${anchor}` }, inline(rest, page));
}

let shown = {};

addEventListener("hashchange", () => (shown = {}));

async function load(wanted) {
  wanted.text = await fetch(`manual/${encodeURIComponent(wanted.page)}.md`)
    .then((answer) => (answer.ok ? answer.text() : null))
    .catch(() => null);
  redraw();
}

export function manualPage(page = "README", heading = "") {
  if (shown.page !== page) {
    shown = { page };
    load(shown);
  }
  if (shown.text === undefined) return loading();
  if (shown.text === null) return notFound("This page of the manual can't be loaded.", link("#/manual", "See the contents"));
  if (!shown.isDrawn) queueMicrotask(() => at(`manual-${heading}`)?.scrollIntoView());
  shown.isDrawn = true;
  return box("panel manual", shown.text.match(BLOCK).map((text) => block(text, page)));
}
