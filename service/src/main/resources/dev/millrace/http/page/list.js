// The list of the pipelines, with the counts of their states and the search.
import { $, setChildren, setText } from "./dom.js";
import { count, counted } from "./format.js";
import { byUrgency, stateOf, STATES } from "./health.js";
import { Pipeline } from "./pipeline.js";

/** So many pipelines fit the first screen of a phone, and need no search. */
const FIRST_SCREEN = 5;

const openKey = name => `millrace-open${location.pathname}${name}`;

export class PipelineList {
  /** By name, in the order of the page. */
  #cards = new Map();
  #search = $("#overview input");

  /** `refresh` reads the pipelines again at once. */
  constructor(refresh) {
    this.refresh = refresh;
    this.#search.addEventListener("input", () => this.#filter());
  }

  update(all) {
    const before = this.#cards, places = new Map([...before.keys()].map((name, i) => [name, i]));
    // List pipelines with problems first, but keep the order while the user has one open.
    const isInUse = [...before.values()].some(card => card.node.open);
    const place = p => places.get(p.name) ?? places.size;
    this.#cards = new Map(all.toSorted(isInUse ? (a, b) => place(a) - place(b) : byUrgency)
      .map(p => [p.name, before.get(p.name) ?? this.#newCard(p.name, all.length === 1)]));
    for (const [name, card] of before) if (!this.#cards.has(name)) card.close();
    $("#pipelines").classList.toggle("many", all.length > 2);
    setChildren($("#pipelines"), [...this.#cards.values()].map(card => card.node));
    for (const p of all) this.#cards.get(p.name).update(p);
    const states = STATES.map(state => [all.filter(p => stateOf(p) === state).length, state]).filter(([n]) => n);
    $("#overview").hidden = all.length < 2;
    setText($("#overview p"), `${counted(all.length, "pipeline")}: ${states.map(([n, state]) => count(n) + " " + state).join(", ")}`);
    this.#search.hidden = all.length <= FIRST_SCREEN;
    this.#filter();
  }

  /** An open card would push the next one off the screen, so only a pipeline that is alone begins open. */
  #newCard(name, isAlone) {
    const chosen = sessionStorage.getItem(openKey(name));
    const card = new Pipeline(name, chosen === null ? isAlone : chosen === "true", this.refresh);
    // The browser also reports a card that begins open, which is no choice of the user.
    let wasOpen = card.node.open;
    card.node.addEventListener("toggle", () => {
      if (card.node.open !== wasOpen) sessionStorage.setItem(openKey(name), card.node.open);
      wasOpen = card.node.open;
    });
    return card;
  }

  showStale() {
    for (const card of this.#cards.values()) card.showStale();
  }

  /** Opens a pipeline, and scrolls to it. */
  reveal(name) {
    const { node } = this.#cards.get(name);
    this.#search.value = "";
    this.#filter();
    node.open = true;
    $("summary", node).focus({ preventScroll: true });
    // The browser reports the toggle later, and the page may be too short to scroll until the card has its body.
    requestAnimationFrame(() => node.scrollIntoView());
  }

  #filter() {
    const part = this.#search.hidden ? "" : this.#search.value.trim();
    for (const [name, card] of this.#cards) card.node.hidden = !name.toLowerCase().includes(part.toLowerCase());
    const hasMatch = !part || [...this.#cards.values()].some(card => !card.node.hidden);
    setText($("#no-match"), hasMatch ? "" : `No pipeline has “${part}” in its name.`);
  }
}
