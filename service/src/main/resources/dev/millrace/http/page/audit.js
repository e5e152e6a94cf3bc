// What the audit knows of a pipeline: a sentence for each collection, the rows that differ, and those that were repaired.
import { get, pipelinePath, Poll } from "./api.js";
import { $, button, fill, make, plain, setMarkup, setMessage, setText, setTone } from "./dom.js";
import { ago, count, DIFFERENCES } from "./format.js";
import { askForToken } from "./token.js";

const SHOWN = 10;

const TONES = { decision: "bad", different: "bad", failed: "warn", undecided: "warn", equal: "good" };

/** The tone of an audit or of one of its collections. */
const auditTone = ({ verdict, error, missing_value_count }) => (error || missing_value_count) && verdict === "equal" ? "warn" : TONES[verdict] ?? "quiet";

const collectionCells = c => [plain(c.name), cell => {
  setMessage(cell, [c.summary, c.detail].filter(Boolean).join(". "));
  setTone(cell, auditTone(c));
}];

const rowCells = row => [row.collection, row.id ?? "hidden", DIFFERENCES[row.how], row.fields?.join(", ") || "–", ago(row.found)].map(plain);

export class Audit {
  constructor(pipeline, node) {
    this.node = node;
    const search = $("input", node);
    this.poll = new Poll(
      () => get(pipelinePath(pipeline, "audit", { search: search.value, limit: SHOWN })),
      answer => this.#show(answer));
    search.addEventListener("input", () => this.poll.now());
    node.addEventListener("toggle", () => node.open && !node.hidden && this.poll.now());
    this.unlock = button("Show the _ids and fields", async () => {
      await askForToken();
      this.poll.now();
    });
    this.unlock.hidden = true;
    $(".buttons", node).append(this.unlock);
    const heading = title => Object.assign(make("th", title), { scope: "col" });
    for (const [table, first] of [[".differences", "Rows that differ"], [".repairs", "Repaired rows"]]) {
      $(table + " thead tr", node).append(...[first, "_id", "Difference", "Fields", "Found"].map(heading));
      $(table, node).ariaLabel = `${first} in ${pipeline}`;
    }
    $(".verdicts", node).ariaLabel = "Audit of " + pipeline;
  }

  update({ audit }) {
    this.node.hidden = !audit;
    if (!audit) return;
    setText($("summary", this.node), "Audit: " + audit.summary);
    setTone($("summary", this.node), auditTone(audit));
    $(".notice", this.node).hidden = !audit.error;
    setMessage($(".notice", this.node), audit.error);
    if (this.node.open) this.poll.ifOlderThan(1900);
  }

  #show({ collections, collection_count: matching, differences, repairs, differing, fields_hidden: isLocked }) {
    const isSearched = $("input", this.node).value !== "";
    $(".bar", this.node).hidden = matching <= SHOWN && !isSearched;
    setText($(".found", this.node), matching > SHOWN ? `${SHOWN} of ${count(matching)}, the worst first` : count(matching) + " found");
    fill($(".verdicts", this.node), collections, collectionCells);
    fill($(".differences", this.node), differences, rowCells);
    fill($(".repairs", this.node), repairs, rowCells);
    setMarkup($(".more", this.node), !isSearched && differing > differences.length
      ? `The list has ${count(differences.length)} of ${count(differing)}. \`millrace verify\` shows more.` : "");
    this.unlock.hidden = !isLocked || differences.length + repairs.length === 0;
  }
}
