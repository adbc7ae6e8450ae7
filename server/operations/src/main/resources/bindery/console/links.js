// Shows the links with the most bindings.

import { byId, detail, identifier, note, table, update } from "./dom.js";
import { number, plural } from "./format.js";

// A name that was generated from a subnet id is hard to recognize without its prefixes.
function prefixes(link) {
  if (!link.prefixes?.length) return [];
  const more = link.prefixes_count - link.prefixes.length;
  return [detail(identifier(link.prefixes.join(", ")), more > 0 ? ` and ${more} more` : "")];
}

const COLUMNS = [
  { title: "Link", cell: (link) => [link.name, ...prefixes(link)] },
  { title: "Bindings", isNumeric: true, cell: (link) => number(link.bindings) },
];

export function showLinks(status) {
  const section = byId("links");
  const more = status.links_count - status.links.length;
  update(section.querySelector(".note"),
    status.bindings_counted
      ? `${plural(status.bindings, "binding")}, as of revision ${number(status.bindings_revision)}.`
      : "Counting the bindings.");
  update(section.querySelector(".content"),
    status.links.length === 0 ? "" : table(COLUMNS, status.links),
    more > 0 ? note(`Not shown: ${plural(more, "smaller link")}.`) : "");
}
