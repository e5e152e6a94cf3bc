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

const REPAIRED = {
  state: "outdated", message: "The rows that Verify found no longer differ, as far as Millrace knows.", collections: [], rows: [] };

const OVERTAKEN = { ...REPAIRED, message: "A later comparison has found rows that differ. To see them, press “Verify”." };

export class Verification {
  #answer;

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

  update() {
    this.poll.ifOlderThan(1900);
  }

  #show() {
    const answer = !this.#answer.outdated ? this.#answer : this.#answer.equal ? OVERTAKEN : REPAIRED;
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
