// Requests that need the token. Each asks for confirmation, and shows its result beside its button while that is true.
import { button, make, setMessage, setTone } from "./dom.js";
import { count } from "./format.js";
import { stateOf } from "./health.js";
import { canBeToken, confirm, fetchWith, WRONG_TOKEN } from "./token.js";

const send = async (address, token, options) => {
  const answer = await fetchWith(token, address, options);
  return { status: answer.status, body: await answer.json() };
};

/** Waits for the result, also if the instance needs longer than it keeps one request open. */
const complete = async (address, request, token) => {
  let answer = await send(address, token, { method: "POST", body: JSON.stringify(request) });
  while (answer.status === 202) answer = await send(`api/requests/${answer.body.request}/wait`, token, { method: "POST" });
  return answer;
};

/** An answer about dead letters covers a thousand at most, so this repeats the request and adds up. */
const post = async (address, request, token) => {
  const sum = {};
  for (let after; ;) {
    const { status, body } = await complete(address, { ...request, after }, token);
    for (const key of ["replayed", "ended", "discarded"]) if (key in body) sum[key] = (sum[key] ?? 0) + body[key];
    if (status !== 200 || !body.next) return { status, message: body.message, ...sum };
    after = body.next;
  }
};

const replayed = ({ replayed: all, ended }) => all === 0 ? ["quiet", "no dead letters to replay"]
  : [ended === all ? "good" : ended === 0 ? "bad" : "warn", `${count(ended)} of ${count(all)} accepted`];

/** The tone and the text. Green is only for a request that did all that was asked. */
const describe = answer => {
  const [tone, text] = "replayed" in answer ? replayed(answer)
    : "discarded" in answer ? [answer.discarded ? "good" : "quiet", count(answer.discarded) + " discarded"]
    : ["good", undefined];
  if (answer.status === 200) return [tone, text ?? answer.message];
  return ["bad", [text, answer.message].filter(Boolean).join(", then: ")];
};

const refusesToken = ({ status }) => status === 401 || status === 403;

/** A result describes the pipeline as it was, and is removed when this changes. The attempts during an outage count as one state. */
const situationOf = p => JSON.stringify([p.state === "starting" ? "retrying" : stateOf(p), p.stop, p.copy.edits.paused]);

/** A row of buttons, which ends with the result of the last one that was used. */
export class Actions {
  #result = Object.assign(make("output", undefined, "result"), { tabIndex: -1 });
  #latest = 0;

  /** The result that is shown. The first update after it notes the pipeline's `situation`. */
  #shown;

  /** `began` and `ended` are called around each request that the user confirms. */
  constructor(node, { began = () => {}, ended = () => {} } = {}) {
    Object.assign(this, { node, began, ended });
    node.append(this.#result);
  }

  /**
   * `request` returns the address, the body, and the title and text of the question. A `subject` names the result.
   * If status 200 does not mean full success, `toneOf` judges by the pipeline; null means that there is nothing to show.
   */
  add(text, label, request) {
    const node = this.button(text, label, request);
    this.#result.before(node);
    return node;
  }

  /** As `add`, for a button that the caller places outside the row. */
  button(text, label, request) {
    const node = button(text, () => this.#run(node, request()), label);
    return node;
  }

  clear() {
    this.#latest++;
    this.#shown = undefined;
    this.#show("quiet", "");
  }

  /** `p` is the pipeline as the API has it. */
  update(p) {
    const shown = this.#shown;
    if (!shown) return;
    shown.situation ??= situationOf(p);
    const tone = shown.toneOf(p);
    if (tone === null || shown.situation !== situationOf(p)) this.clear();
    else this.#show(tone, shown.text);
  }

  /** Calls `change`, which may hide the button that has the keyboard's focus. The first visible `heir`, or else the result, gets it then. */
  keepFocus(change, heirs = []) {
    const focused = document.activeElement;
    change();
    if (!this.node.contains(focused) || focused.getClientRects().length) return;
    (heirs.find(heir => !heir.hidden) ?? this.#result).focus({ preventScroll: true });
  }

  async #run(node, request, problem) {
    const { address, body = {}, title, consequence, subject, toneOf } = request;
    const name = subject ?? node.textContent, token = await confirm(title, consequence, node.textContent, problem);
    if (token === null) return;
    if (!canBeToken(token)) return this.#run(node, request, WRONG_TOKEN);
    this.clear();
    const mine = this.#latest;
    this.began();
    this.#show("quiet", name + " …");
    const answer = await post(address, body, token)
      .catch(() => ({ message: "the request got no answer, so it may or may not have taken effect" }));
    if (mine === this.#latest) {
      if (refusesToken(answer)) {
        this.clear();
        return this.#run(node, request, WRONG_TOKEN);
      }
      const [tone, text] = describe(answer), isJudgedLater = answer.status === 200 && toneOf;
      this.#shown = { text: `${name}: ${text}`, toneOf: isJudgedLater ? toneOf : () => tone };
      if (!isJudgedLater) this.#show(tone, this.#shown.text);
    }
    this.ended();
  }

  #show(tone, text) {
    setTone(this.#result, tone);
    setMessage(this.#result, text);
  }
}
