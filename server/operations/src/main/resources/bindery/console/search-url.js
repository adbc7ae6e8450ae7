// Keeps the search in the URL's fragment, so that the URL can be shared, and Back returns to the
// previous search. A browser does not send the fragment to any server.

import { byId } from "./dom.js";

const NAMES = ["find", "by", "limit", "history", "from", "to"];

// Returns a field for each of the names. It is "" if the URL does not have it.
export function readUrl() {
  const fields = new URLSearchParams(location.hash.slice(1));
  return Object.fromEntries(NAMES.map((name) => [name, fields.get(name) ?? ""]));
}

export function searchUrl(fields) {
  const present = NAMES.filter((name) => fields[name]).map((name) => [name, fields[name]]);
  return `#${new URLSearchParams(present).toString().replaceAll("%3A", ":")}`;
}

// Completes the URL of the current question.
export const replaceUrl = (fields) => history.replaceState(null, "", searchUrl(fields));

// Adds an entry to the browser's history, for a question that the user has asked.
export function pushUrl(fields) {
  if (searchUrl(fields) !== searchUrl(readUrl())) history.pushState(null, "", searchUrl(fields));
}

// A link to a section would replace the search in the fragment.
for (const anchor of document.querySelectorAll("nav a, .skip")) {
  anchor.addEventListener("click", (event) => {
    if (readUrl().find === "") return;
    event.preventDefault();
    const section = byId(anchor.hash.slice(1));
    section.tabIndex = -1;
    section.focus({ preventScroll: true });
    section.scrollIntoView();
  });
}
