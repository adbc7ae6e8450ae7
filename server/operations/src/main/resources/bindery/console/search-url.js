// Keeps the search in the URL's fragment, so that the URL can be shared. A browser does not send the
// fragment to any server.

// Returns { find, by, history, from, to }. Each is "" if the URL does not have it.
export function readUrl() {
  const fields = new URLSearchParams(location.hash.slice(1));
  return Object.fromEntries(["find", "by", "history", "from", "to"].map((name) => [name, fields.get(name) ?? ""]));
}

export function searchUrl(fields) {
  const present = Object.entries(fields).filter(([, value]) => value !== "");
  return `#${new URLSearchParams(present).toString().replaceAll("%3A", ":")}`;
}

export function writeUrl(fields) {
  history.replaceState(null, "", searchUrl(fields));
}
