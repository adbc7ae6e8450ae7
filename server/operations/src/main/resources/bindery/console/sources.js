// Shows each source's state and lag, and the progress of its resync.

import { badge, byId, detail, element, note, table, update } from "./dom.js";
import { ago, duration, number, plural } from "./format.js";

// Without a quorum, the node's data about the sources stands still.
export const areSourcesKnown = (status) =>
  !status.checks.some((check) => ["quorum", "read-barrier"].includes(check.name) && check.verdict === "failed");

// True if only one-time imports have fed the source, and none is running.
export const isImport = (source) =>
  !source.long_running && !source.feeders.some((feeder) => feeder.address || feeder.last_address);

// Returns the tone and the name of the most important state.
function mainState(source) {
  if (source.disconnected) return ["bad", "disconnected"];
  if (source.silent) return ["bad", "silent"];
  if (source.warnings.includes("behind")) return ["bad", "behind"];
  if (source.sync) return ["accent", source.fed ? "resync" : "first sync"];
  if (!source.fed) return ["warn", "not fully fed"];
  return isImport(source) ? ["neutral", "imported"] : ["good", "fed"];
}

function syncProgress(sync) {
  const bar = element("progress");
  bar.ariaLabel = "Sync progress";
  const parts = [plural(sync.leases, "lease")];
  if (sync.permille !== undefined) {
    bar.setAttribute("value", sync.permille / 1000);
    parts.unshift(`${Math.floor(sync.permille / 10)}%`);
  }
  parts.push(sync.leases_per_second > 0 ? `${number(sync.leases_per_second)}/s` : "waiting for the feeder");
  if (sync.seconds_left !== undefined) parts.push(`about ${duration(sync.seconds_left * 1000)} left`);
  return [" ", bar, detail(parts.join(", "))];
}

function state(source) {
  const [tone, name] = mainState(source);
  return [
    badge(tone, name),
    ...source.warnings.filter((warning) => warning !== name).flatMap((warning) => [" ", badge("warn", warning)]),
    name === "imported" ? detail("No feeder is running.") : "",
    ...(source.sync ? syncProgress(source.sync) : []),
  ];
}

function locate(feeder) {
  const place = feeder.address
    ? `at ${feeder.address} via ${feeder.node}`
    : `was last at ${feeder.last_address} via ${feeder.last_node}`;
  return detail(`${feeder.name} ${place}${feeder.guest_of ? " (guest)" : ""}`);
}

const nameAndFeeders = (source) => [
  source.name,
  ...source.feeders.filter((feeder) => feeder.address || feeder.last_address).map(locate),
];

const COLUMNS = [
  { title: "Source", cell: nameAndFeeders },
  { title: "State", cell: state },
  { title: "Lag", isNumeric: true, cell: (source) => (source.lag_millis === undefined ? "-" : duration(source.lag_millis)) },
  { title: "Last seen", isNumeric: true, cell: (source) => ago(source.heard_millis) },
];

const UNKNOWN_COLUMNS = [
  COLUMNS[0],
  { title: "State", cell: () => [badge("warn", "unknown"), detail("This node's data is not current.")] },
];

export function showSources(status) {
  const columns = areSourcesKnown(status) ? COLUMNS : UNKNOWN_COLUMNS;
  update(byId("sources").querySelector(".content"),
    status.sources.length === 0 ? note("No source has sent updates yet.") : table(columns, status.sources));
}
