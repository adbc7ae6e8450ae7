// Shows the members of the cluster, with links to their consoles.

import { badge, byId, detail, identifier, link, table, update } from "./dom.js";
import { ago, number, plural } from "./format.js";

function name(member) {
  if (member.self) return `${member.name} (this node)`;
  const url = URL.canParse(member.page) ? new URL(member.page) : null;
  if (url?.protocol !== "http:") return member.name;
  url.protocol = location.protocol; // all members use TLS, or none does
  return link(url.href, member.name);
}

function state(member) {
  if (member.heard) {
    return [member.ready ? badge("good", "ready") : badge("warn", "not ready"), detail(member.role)];
  }
  const lastSeen = member.heard_millis < 0 ? "never seen" : `last seen ${ago(member.heard_millis)}`;
  return [badge("bad", "unreachable"), detail(lastSeen)];
}

const COLUMNS = [
  { title: "Node", cell: (member) => [name(member), detail(identifier(member.address))] },
  { title: "State", cell: state },
  {
    title: "Lag (entries)",
    isNumeric: true,
    cell: (member) => (member.lag < 0 ? "unknown" : number(member.lag)),
  },
];

export function showMembers(status) {
  const section = byId("members");
  update(section.querySelector(".note"),
    `${status.voters_heard} of ${plural(status.voters, "voter")} reachable, ${status.majority} required.`
    + ` Revision ${number(status.revision)}, term ${status.term}.`);
  update(section.querySelector(".content"), table(COLUMNS, status.members));
}
