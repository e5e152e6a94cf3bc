// The dead letters of a pipeline. Each request queries the target, so the page polls only while the list is open.
import { Actions } from "./actions.js";
import { get, pipelinePath, Poll } from "./api.js";
import { $, button, fromTemplate, make, setChildren, setMarkup, setMessage, setText, setTone } from "./dom.js";
import { count, orUnknown } from "./format.js";
import { askForToken } from "./token.js";

const SHOWN = 50;

/** Without the token, a dead letter has no id. */
const keyOf = (letter, place) => JSON.stringify([letter.collection, letter.id ?? place]);

class Letter {
  node = fromTemplate("letter");

  /** A dead letter stays in the list after an action, so that the user can read the result. */
  isKept = false;

  constructor(pipeline, { collection, id }, changed) {
    const which = `document ${id} of ${collection}`;
    setText($(".collection", this.node), collection);
    setText($(".id", this.node), id ?? "hidden _id");
    $("details", this.node).hidden = id === null;
    if (id === null) return;
    this.actions = new Actions($(".buttons", this.node), { began: () => this.isKept = true, ended: changed });
    const add = (text, path, consequence) => this.actions.add(text, `${text} ${which}`, () =>
      ({ address: pipelinePath(pipeline, "deadletters/" + path), body: { collection, id }, title: `${text} ${which}`, consequence }));
    add("Replay", "replay", "Millrace sends the current document to the target again.");
    add("Discard", "discard", "The target keeps its old row until the document changes again. Millrace forgets this dead letter.");
    const details = $("details", this.node);
    details.addEventListener("toggle", async () => {
      if (!details.open) return;
      setText($("pre", details), await get(pipelinePath(pipeline, "deadletters/document", { collection, id }))
        .then(letter => letter.document ?? "The target did not keep the document.", error => error.message));
    });
  }

  show(letter) {
    this.node.classList.remove("resolved");
    setMessage($(".at", this.node), letter.at);
    setText($(".reason", this.node), `${letter.reason} (${letter.code})`);
  }
}

export class DeadLetters {
  #letters = new Map();
  #options = new Map();
  #total = 0;

  constructor(pipeline, node) {
    Object.assign(this, { pipeline, node, select: $("select", node), note: $(".more", node) });
    this.list = new Poll(() => this.#ask(), answer => this.#show(answer), error => this.#note("bad", error.message));
    this.counts = new Poll(
      () => get(pipelinePath(pipeline, "collections", { order: "dead_letters", limit: 100 })),
      answer => this.#showCounts(answer.collections));
    this.actions = new Actions($(".buttons", node), { ended: () => this.list.now() });
    const add = (text, path, consequence) => this.actions.add(text, `${text} of pipeline ${pipeline}`, () => {
      const collection = this.select.value;
      return { address: pipelinePath(pipeline, "deadletters/" + path), body: collection ? { collection } : { all: true },
        title: `${text}: ${collection || pipeline}`, consequence };
    });
    add("Replay all", "replay", "Millrace sends the current document of each dead letter to the target again.");
    add("Discard all", "discard", "The target keeps its old rows until the documents change again. Millrace forgets these dead letters.");
    this.unlock = button("Show the _ids and reasons", async () => {
      await askForToken();
      this.list.now();
    });
    this.unlock.hidden = true;
    $(".buttons", node).prepend(this.unlock);
    this.#showCounts([]);
    this.select.addEventListener("change", () => this.#startAgain());
    node.addEventListener("toggle", () => this.#startAgain());
  }

  #startAgain() {
    this.#letters.clear();
    $("ul", this.node).replaceChildren();
    this.actions.clear();
    if (!this.node.open) return;
    this.list.now();
    this.counts.now();
  }

  update(pipeline) {
    this.#total = pipeline.dead_letters;
    setText($("summary", this.node), "Dead letters: " + orUnknown(this.#total, count));
    setTone($("summary", this.node), this.#total ? "warn" : "");
    this.node.hidden = this.#total === 0 && !this.node.open;
    for (const { actions } of [this, ...this.#letters.values()]) actions?.update(pipeline);
    if (this.#total === null) return;
    if (!this.node.open || !(this.#total || $("li:not(.resolved)", this.node))) return;
    // Poll less often if a collection is selected: the API then counts its dead letters, which can be slow.
    this.list.ifOlderThan(this.select.value ? 30000 : 3000);
    this.counts.ifOlderThan(3000);
  }

  #ask() {
    const collection = this.select.value;
    return get(pipelinePath(this.pipeline, "deadletters", { limit: SHOWN, ...collection ? { collection } : { order: "newest" } }));
  }

  #showCounts(collections) {
    const chosen = this.select.value, counts = new Map(collections.filter(c => c.dead_letters).map(c => [c.name, c.dead_letters]));
    const names = new Set(["", ...[...counts.keys(), chosen].sort()]);
    setChildren(this.select, [...names].map(name => {
      if (!this.#options.has(name)) this.#options.set(name, Object.assign(make("option"), { value: name }));
      setText(this.#options.get(name), !name ? "All collections" : counts.has(name) ? `${name} (${count(counts.get(name))})` : name);
      return this.#options.get(name);
    }));
    this.select.value = chosen;
  }

  #show(answer) {
    const before = this.#letters, listed = new Set(answer.letters.map(keyOf));
    const entries = answer.letters.map((letter, place) => {
      const item = before.get(keyOf(letter, place)) ?? new Letter(this.pipeline, letter, () => this.list.now());
      item.show(letter);
      return [keyOf(letter, place), item];
    });
    [...before].forEach(([key, item], place) => {
      if (listed.has(key) || !item.isKept) return;
      item.actions.keepFocus(() => item.node.classList.add("resolved"));
      entries.splice(place, 0, [key, item]);
    });
    this.#letters = new Map(entries);
    setChildren($("ul", this.node), entries.map(([, item]) => item.node));
    this.unlock.hidden = !answer.letters.some(letter => letter.id === null);
    const all = answer.count ?? this.#total;
    this.#note("quiet", listed.size && all > listed.size
      ? `The list has ${count(listed.size)} of ${count(all)}. \`millrace deadletters list\` shows the others.` : "");
  }

  #note(tone, message) {
    setTone(this.note, tone);
    setMarkup(this.note, message);
  }
}
