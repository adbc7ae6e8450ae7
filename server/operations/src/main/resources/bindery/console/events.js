// Shows this node's recent log events.

import { badge, byId, element, update } from "./dom.js";
import { dateTime } from "./format.js";

const TONES = { ERROR: "bad", WARN: "warn" };

const problemsOnly = byId("events").querySelector("input");
let events = [];

function render() {
  const items = events
    .filter((event) => !problemsOnly.checked || event.level in TONES)
    .map((event) => element("li", "",
      element("time", "", `${dateTime(event.millis / 1000)} UTC`),
      badge(TONES[event.level] ?? "neutral", event.level),
      element("span", "id", event.text)));
  update(byId("events").querySelector("ol"), ...(items.length > 0 ? items : [element("li", "note", "None.")]));
}

problemsOnly.addEventListener("change", render);

export function showEvents(status) {
  events = status.events;
  render();
}
