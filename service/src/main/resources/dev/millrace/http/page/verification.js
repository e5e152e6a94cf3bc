// The progress or result of the button Verify, with the collections and the rows that differ.
import { get, pipelinePath, Poll } from "./api.js";
import { $, button, fill, plain, setMessage, setText, setTone } from "./dom.js";
import { count, counted, DIFFERENCES } from "./format.js";
import { askForToken } from "./token.js";

const toneOf = v => v.state === "failed" ? "bad" : v.state !== "done" ? "quiet" : v.equal ? "good" : v.differences ? "bad" : "warn";

const number = n => cell => {
  setText(cell, count(n));
  cell.className = n ? "number" : "number quiet";
};

const OUTDATED = {
  state: "outdated", message: "The rows that Verify found no longer differ, as far as Millrace knows.", collections: [], rows: [] };

export class Verification {
  #answer;

  /** The message of a result whose differences the verdict no longer includes, for example after a repair. */
  #outdated;

  constructor(pipeline, node) {
    this.node = node;
    this.poll = new Poll(() => get(pipelinePath(pipeline, "verify")), answer => {
      this.#answer = answer;
      this.#show();
    });
    this.unlock = button("Show the _ids", async () => {
      await askForToken();
      this.poll.now();
    });
    node.append(this.unlock);
    $(".counts", node).ariaLabel = "Collections that differ in " + pipeline;
    $(".rows", node).ariaLabel = "Rows that Verify found in " + pipeline;
  }

  update({ health }) {
    this.#outdated = this.#answer?.collections.length && health && health.verdict !== "needs_you" ? this.#answer.message : undefined;
    if (this.#answer) this.#show();
    this.poll.ifOlderThan(1900);
  }

  #show() {
    const answer = this.#answer.message === this.#outdated ? OUTDATED : this.#answer;
    const { collections, more_collections: moreCollections, rows, more_rows: moreRows } = answer;
    const at = selector => $(selector, this.node), named = rows.filter(row => row.id !== null);
    this.node.hidden = answer.state === "none";
    setMessage(at(".result"), answer.message);
    setTone(at(".result"), toneOf(answer));
    fill(at(".counts"), collections, c => [plain(c.name), ...[c.missing, c.different, c.extra].map(number)]);
    setText(at(".counts + .more"), moreCollections ? `And ${counted(moreCollections, "more collection")}.` : "");
    fill(at(".rows"), named, row => [row.collection, row.id, DIFFERENCES[row.how]].map(plain));
    setText(at(".rows + .more"), named.length && moreRows ? `And ${counted(moreRows, "more row")}.` : "");
    this.unlock.hidden = named.length === rows.length;
  }
}
