// Requests that need the token. Each asks for confirmation, and shows its result beside its button.
import { button, make, setMessage, setTone } from "./dom.js";
import { count } from "./format.js";
import { confirm, fetchWith } from "./token.js";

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

/** A row of buttons, which ends with the result of the last one that was used. */
export class Actions {
  #result = make("output", undefined, "result");
  #latest = 0;

  /** `began` and `ended` are called around each request that the user confirms. */
  constructor(node, { began = () => {}, ended = () => {} } = {}) {
    Object.assign(this, { node, began, ended });
    node.append(this.#result);
  }

  /** `request` returns the address, the body, and the title and text of the question. A `subject` names the result. */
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
    this.#show("quiet", "");
  }

  async #run(node, { address, body = {}, title, consequence, subject }) {
    const name = subject ?? node.textContent, token = await confirm(title, consequence, node.textContent);
    if (token === null) return;
    const mine = ++this.#latest;
    this.began();
    this.#show("quiet", name + " …");
    // A token with characters that no header can have fails here too.
    const [tone, text] = await post(address, body, token)
      .then(describe, () => ["bad", "the request got no answer. Check the token, and whether this instance responds"]);
    if (mine === this.#latest) this.#show(tone, `${name}: ${text}`);
    this.ended();
  }

  #show(tone, text) {
    setTone(this.#result, tone);
    setMessage(this.#result, text);
  }
}
