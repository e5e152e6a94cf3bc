// Requests that need the token. Each asks for confirmation, and shows its result beside its button.
import { get } from "./api.js";
import { $, button, make, setMessage, setText, setTone } from "./dom.js";
import { count } from "./format.js";

// Keep a token for each path, because a proxy can serve several instances under one host name.
const TOKEN_KEY = "millrace-token" + location.pathname.slice(1);

/** Shows where to find the token. If the instance has none, there is nothing to ask for. */
const explainToken = (dialog, { token, file }) => {
  setMessage($("#confirm-token span"), {
    configured: "Token of this instance (`http.token` or `HTTP_TOKEN`)",
    generated: `Token of this instance: the content of \`${file}\` on its machine`,
    none: "This page is read-only, because no token is configured. Set `http.token` or `HTTP_TOKEN`, and restart Millrace.",
  }[token] ?? "Token of this instance");
  $("input", dialog).hidden = $("button.main", dialog).disabled = token === "none";
};

/** Resolves to the token, or to null if the user cancels. */
const confirm = async (title, text, yes) => {
  const dialog = $("#confirm"), input = $("input", dialog), known = sessionStorage.getItem(TOKEN_KEY);
  setText($("#confirm-title"), title);
  setText($("#confirm-text"), text);
  setText($("button.main", dialog), yes);
  $("#confirm-token").hidden = known !== null;
  input.required = known === null;
  input.value = "";
  explainToken(dialog, {});
  if (known === null) get("api/access").then(access => explainToken(dialog, access), () => {});
  dialog.showModal();
  return new Promise(resolve => {
    dialog.onsubmit = ({ submitter }) => resolve(submitter.value === "yes" ? known ?? input.value.trim() : null);
    // Escape closes without submitting. This event comes late, so it can belong to the previous question.
    dialog.onclose = () => { if (!dialog.open) resolve(null); };
  });
};

/** Keeps a token for this tab only after the instance has accepted it. */
const send = async (address, token, options) => {
  const headers = token === null ? {} : { Authorization: "Bearer " + token };
  const answer = await fetch(address, { cache: "no-store", headers, ...options });
  const body = await answer.json();
  // A generated token changes with each restart.
  if (answer.status === 401 || body.code === "MR-HTTP-READ-ONLY") sessionStorage.removeItem(TOKEN_KEY);
  else if (token !== null && answer.status !== 403) sessionStorage.setItem(TOKEN_KEY, token);
  return { status: answer.status, body };
};

/** The content of a document needs the token too, if the instance has one. */
export const getDocument = async address => {
  let answer = await send(address, sessionStorage.getItem(TOKEN_KEY));
  if (answer.status === 401) {
    const token = await confirm("Show the document", "The content of a document requires the token.", "Show");
    if (token !== null) answer = await send(address, token);
  }
  if (answer.status !== 200) throw new Error(answer.body.message);
  return answer.body;
};

/** For a response that has more details with the token. Such a route does not reject a wrong token. */
export const getWithKnownToken = async (address, token = sessionStorage.getItem(TOKEN_KEY)) => {
  const answer = await fetch(address, { cache: "no-store", headers: token === null ? {} : { Authorization: "Bearer " + token } });
  const body = await answer.json();
  if (answer.status !== 200) throw new Error(body.message);
  return body;
};

/** Asks for the token, and keeps it if the answer at this address shows that it is right. */
export const askForToken = async (address, isAccepted) => {
  sessionStorage.removeItem(TOKEN_KEY);
  const token = await confirm("Show the fields", "The names of a document's fields require the token.", "Show");
  if (token !== null && await getWithKnownToken(address, token).then(isAccepted, () => false)) sessionStorage.setItem(TOKEN_KEY, token);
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
