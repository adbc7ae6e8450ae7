// Shows the health checks of this node.

import { badge, byId, table, update } from "./dom.js";

const VERDICTS = { ok: ["good", "OK"], warning: ["warn", "Warning"], failed: ["bad", "Failed"] };

const COLUMNS = [
  { title: "Check", cell: (check) => check.name },
  { title: "Result", cell: (check) => badge(...VERDICTS[check.verdict]) },
  { title: "Details", cell: (check) => check.text },
];

export function showChecks(status) {
  update(byId("checks").querySelector(".content"), table(COLUMNS, status.checks));
}
