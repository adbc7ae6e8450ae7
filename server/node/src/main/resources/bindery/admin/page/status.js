"use strict";
// Polls the node every five seconds. All values are inserted as text, never as HTML.
const EVERY_MILLIS = 5000;
const byId = (id) => document.getElementById(id);

function element(name, text, className) {
  const made = document.createElement(name);
  if (text !== undefined) made.textContent = text;
  if (className) made.className = className;
  return made;
}

function span(millis) {
  if (millis < 0) return "never";
  const seconds = Math.floor(millis / 1000);
  if (seconds < 120) return seconds + " s";
  if (seconds < 7200) return Math.floor(seconds / 60) + " min";
  return seconds < 172800 ? Math.floor(seconds / 3600) + " h" : Math.floor(seconds / 86400) + " d";
}

function octets(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; unit++) count /= 1024;
  return (unit === 0 ? count : count.toFixed(1)) + " " + units[unit];
}

const number = (value) => value.toLocaleString("en");

// Links to another member's status page. These pages use only http, so other schemes are rejected.
function link(address) {
  const url = URL.canParse(address) ? new URL(address) : null;
  if (!url || url.protocol !== "http:") return "";
  const made = element("a", url.host);
  made.href = url.href;
  return made;
}

// A cell is a string, an element, or [text, class]. A heading that ends in # marks a numeric column.
function table(where, headings, rows, nothing) {
  const focused = where.contains(document.activeElement) ? document.activeElement.href : undefined;
  if (rows.length === 0) {
    where.replaceChildren(element("p", nothing, "sum"));
    return;
  }
  const made = element("table", undefined, headings.length > 3 ? "many" : "");
  const head = made.createTHead().insertRow();
  for (const heading of headings) {
    const cell = element("th", heading.replace("#", ""), heading.endsWith("#") ? "number" : "");
    cell.scope = "col";
    head.append(cell);
  }
  const body = made.createTBody();
  for (const row of rows) {
    const line = body.insertRow();
    row.forEach((cell, at) => {
      const [content, className] = Array.isArray(cell) ? cell : [cell, ""];
      const made = element("td", undefined, (headings[at].endsWith("#") ? "number " : "") + className);
      made.dataset.heading = headings[at].replace("#", "");
      made.append(content);
      line.append(made);
    });
  }
  where.replaceChildren(made);
  if (focused) [...made.querySelectorAll("a")].find((one) => one.href === focused)?.focus();
}

const VERDICTS = { ok: ["OK", "good"], warning: ["Warning", "warn"], failed: ["Failed", "bad"] };

function showChecks(status) {
  const failed = status.checks.filter((check) => check.verdict === "failed").length;
  const warned = status.checks.filter((check) => check.verdict === "warning").length;
  const verdict = byId("verdict");
  verdict.textContent = (status.ready ? "Ready" : "Not ready")
    + (failed + warned ? ", " + (failed + warned) + (failed + warned === 1 ? " check needs" : " checks need") + " attention" : "");
  verdict.className = !status.ready ? "bad" : warned ? "warn" : "good";
  byId("node").textContent = status.node + (status.cluster ? " in cluster " + status.cluster : "");
  document.title = (status.ready ? "" : "NOT READY: ") + status.node + " - Bindery";
  const list = element("ul");
  for (const check of status.checks) {
    const [word, className] = VERDICTS[check.verdict];
    const line = element("li");
    line.append(element("strong", word, className), " " + check.name + ": " + check.text);
    list.append(line);
  }
  byId("checks").replaceChildren(list);
}

function showMembers(status) {
  const section = byId("members");
  const lost = status.voters_heard < status.majority;
  const spare = status.voters_heard - status.majority;
  section.querySelector(".sum").textContent = status.voters_heard + " of " + status.voters
    + (status.voters === 1 ? " voter" : " voters") + " reachable, " + status.majority + " required: "
    + (lost ? "no quorum" : "quorum, tolerates " + spare + (spare === 1 ? " more failure" : " more failures"))
    + ". Revision " + number(status.revision) + ", term " + status.term + ".";
  table(section.querySelector(".wide"), ["Node", "Role", "Reachable", "Lag (entries)#", "Raft address", "Status page"],
    status.members.map((member) => [
      member.name + (member.self ? " (this node)" : ""),
      member.role,
      member.self ? ["-", ""] : member.heard ? ["yes", "good"] : [member.heard_millis < 0 ? "never seen" : "last seen " + span(member.heard_millis) + " ago", "bad"],
      member.lag < 0 ? "unknown" : number(member.lag),
      member.address,
      member.self ? "this page" : link(member.page)]), "no members known");
}

function showSources(status) {
  table(byId("sources").querySelector(".wide"), ["Source", "Last seen", "State"],
    status.sources.map((source) => [
      source.name,
      source.quiet_millis < 0 ? "never" : span(source.quiet_millis) + " ago",
      source.silent ? ["silent", "bad"] : source.warnings.length ? [source.warnings.join(", "), "warn"]
        : source.fed ? ["fed", "good"] : ["first sync", "warn"]]),
    "no source has sent updates yet");
}

// The total is an estimate: it comes from an earlier count that includes ended bindings.
function progress(answer) {
  const sent = number(answer.bindings);
  if (answer.bindings_about < answer.bindings) return sent; // the total is unknown or outdated
  if (answer.bindings === 0) return sent + " of about " + number(answer.bindings_about);
  const left = answer.millis * (answer.bindings_about - answer.bindings) / answer.bindings;
  return sent + " of about " + number(answer.bindings_about) + ", about " + span(left) + " left";
}

function showAnswers(status) {
  byId("answers").querySelector(".sum").textContent =
    status.answers_count > status.answers.length ? "Showing the oldest " + status.answers.length + " of " + status.answers_count : "";
  table(byId("answers").querySelector(".wide"), ["Requestor", "Query", "Duration#", "Sent#", "Rate#", "Bindings#"],
    status.answers.map((answer) => [answer.from, answer.what, span(answer.millis), octets(answer.octets),
      octets(Math.round(answer.octets * 1000 / Math.max(1, answer.millis))) + "/s", progress(answer)]), "none");
}

// Shows a link's prefixes too, because a name generated from a subnet id is hard to recognize.
function named(group) {
  const made = element("span", group.name);
  if (group.prefixes?.length) {
    const more = group.prefixes_count - group.prefixes.length;
    made.append(" ", element("span", group.prefixes.join(", ") + (more > 0 ? " and " + more + " more" : ""), "sum"));
  }
  return made;
}

function showBindings(status) {
  byId("bindings").querySelector(".sum").textContent = number(status.bindings)
    + (status.bindings_partial ? " or more" : "") + (status.bindings === 1 && !status.bindings_partial ? " binding" : " bindings") + ", as of revision " + number(status.bindings_revision) + ".";
  for (const key of ["links", "relays"]) {
    const rows = status[key].map((group) => [named(group), number(group.bindings)]);
    const more = status[key + "_count"] - rows.length;
    if (more > 0) rows.push(["and " + number(more) + " more", ""]);
    table(byId(key).querySelector(".wide"), [key === "links" ? "Link" : "Relay-ID", "Bindings#"], rows, "none");
  }
}

function showPlots(status) {
  const svgSpace = "http://www.w3.org/2000/svg";
  const slots = 3600 / status.plot_seconds;
  byId("plots").replaceChildren(...status.plots.map((plot) => {
    const most = Math.max(0, ...plot.values);
    const last = plot.values.length ? plot.values[plot.values.length - 1] : 0;
    const round = (value) => number(Number(value.toPrecision(3)));
    const caption = plot.title + ": " + round(last) + ", max " + round(most);
    const svg = document.createElementNS(svgSpace, "svg");
    svg.setAttribute("viewBox", "0 0 " + slots + " 100");
    svg.setAttribute("preserveAspectRatio", "none");
    svg.setAttribute("role", "img");
    svg.setAttribute("aria-label", caption + ", in the last hour");
    const path = document.createElementNS(svgSpace, "path");
    const from = slots - plot.values.length;
    path.setAttribute("d", plot.values.map((value, at) =>
      (at ? "L" : "M") + (from + at) + " " + (98 - 94 * (most ? value / most : 0)).toFixed(1)).join(""));
    svg.append(path);
    const figure = element("figure");
    figure.append(element("figcaption", caption), svg);
    return figure;
  }));
}

function showEvents(status) {
  byId("events").querySelector("ol").replaceChildren(...status.events.map((event) => {
    const line = element("li");
    const levels = { ERROR: "bad", WARN: "warn" };
    line.append(new Date(event.millis).toISOString().slice(0, 19) + "Z ",
      element("strong", event.level, levels[event.level] || ""), " " + event.text);
    return line;
  }));
}

async function look() {
  try {
    const response = await fetch("status.json");
    if (!response.ok) throw new Error((await response.text()).trim());
    const status = await response.json();
    for (const show of [showChecks, showMembers, showSources, showAnswers, showBindings, showPlots, showEvents]) show(status);
  } catch (failure) {
    const verdict = byId("verdict");
    verdict.textContent = "Cannot load the node's status: " + failure.message + ". The data below is out of date.";
    verdict.className = "bad";
  } finally {
    setTimeout(look, EVERY_MILLIS);
  }
}

look();
