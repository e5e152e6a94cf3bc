// The token, which the page asks for once, and keeps until the tab is closed.
import { $, setMessage, setText } from "./dom.js";

// Keep a token for each path, because a proxy can serve several instances under one host name.
const KEY = "millrace-token" + location.pathname.slice(1);

export const knownToken = () => sessionStorage.getItem(KEY);

/** As `fetch`, with a token unless that is null. Keeps the token only while the instance accepts it. */
export const fetchWith = async (token, address, options) => {
  const answer = await fetch(address, { cache: "no-store", headers: token === null ? {} : { Authorization: "Bearer " + token }, ...options });
  const verdict = answer.headers.get("Millrace-Token");
  if (token !== null && verdict === "accepted") sessionStorage.setItem(KEY, token);
  // A generated token changes with each restart.
  else if (verdict === "missing" && token === knownToken()) sessionStorage.removeItem(KEY);
  return answer;
};

/** Shows where to find the token. If the instance has none, there is nothing to ask for. */
const explainToken = (dialog, { token, file }) => {
  setMessage($("#confirm-token span"), {
    configured: "Token of this instance (`http.token` or `HTTP_TOKEN`)",
    generated: `Token of this instance: the content of \`${file}\` on its machine`,
    none: "This page is read-only and shows no documents, because no token is configured. Set `http.token` or `HTTP_TOKEN`, and restart Millrace.",
  }[token] ?? "Token of this instance");
  $("input", dialog).hidden = $("button.main", dialog).disabled = token === "none";
};

/** Asks a question, and for the token unless that is known. Resolves to the token, or to null if the user cancels. */
export const confirm = async (title, text, yes) => {
  const dialog = $("#confirm"), input = $("input", dialog), known = knownToken();
  setText($("#confirm-title"), title);
  setText($("#confirm-text"), text);
  setText($("button.main", dialog), yes);
  $("#confirm-token").hidden = known !== null;
  input.required = known === null;
  input.value = "";
  explainToken(dialog, {});
  if (known === null) fetchWith(null, "api/access").then(answer => answer.json()).then(access => explainToken(dialog, access), () => {});
  dialog.showModal();
  return new Promise(resolve => {
    dialog.onsubmit = ({ submitter }) => resolve(submitter.value === "yes" ? known ?? input.value.trim() : null);
    // Escape closes without submitting. This event comes late, so it can belong to the previous question.
    dialog.onclose = () => { if (!dialog.open) resolve(null); };
  });
};

/** Asks until the token is known, or the user cancels. */
export const askForToken = async () => {
  let text = "Documents, their _ids and the full messages of errors require the token.";
  while (knownToken() === null) {
    const token = await confirm("Show the details", text, "Show");
    if (token === null) return;
    // A token with characters that no header can have fails here too.
    await fetchWith(token, "api/access").catch(() => {});
    text = "The token is wrong, or this instance does not respond.";
  }
};
