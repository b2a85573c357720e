// A container whose marks fly to their new place when their data-place changes.
import { fill, make } from "./dom.js";

class FlyingMarks extends HTMLElement {
  #children;

  get spec() {
    return this.#children;
  }

  set spec(children) {
    this.#children = children;
    if (this.isConnected) this.#update();
  }

  connectedCallback() {
    if (!this.firstChild) fill(this, this.#children);
  }

  #update() {
    const marks = () => [...this.querySelectorAll("[data-place]")];
    const before = new Map(
      marks().map((mark) => [mark.dataset.key, { place: mark.dataset.place, from: mark.getBoundingClientRect() }]),
    );
    fill(this, this.#children);
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    for (const mark of marks()) {
      const { place, from } = before.get(mark.dataset.key) ?? {};
      if (!place || place === mark.dataset.place) continue;
      const to = mark.getBoundingClientRect();
      mark.animate(
        { translate: [`${from.x - to.x}px ${from.y - to.y}px`, "0 0"] },
        { duration: 1100, easing: "ease-in-out" },
      );
      mark.animate({ boxShadow: ["0 0 0 3px var(--good)", "none"] }, 6000);
    }
  }
}

customElements.define("flying-marks", FlyingMarks);

export const flying = (classes, children) => make("flying-marks", { class: classes, spec: children });
