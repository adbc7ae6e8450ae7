// Saves the result of a lookup as a spreadsheet. The node repeats the lookup, and sends the new
// result with the file, so that the page can show the same rows.

import { errorNotice, link, notice, smallButton } from "./dom.js";
import { lookup } from "./lookup.js";

const DOWNLOAD_MILLIS_MAX = 60_000;

function download(name, base64) {
  const url = URL.createObjectURL(new Blob([Uint8Array.from(atob(base64), (octet) => octet.charCodeAt(0))]));
  Object.assign(link(url, ""), { download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), DOWNLOAD_MILLIS_MAX);
}

// showResult must redraw statusArea, which gets a new button, and rowsArea.
export function saveButton({ endpoint, parameters, signal, statusArea, rowsArea, showResult }) {
  let failure;
  const button = smallButton("Save as spreadsheet", async () => {
    button.disabled = true;
    failure?.remove();
    try {
      let result;
      const { file } = await lookup(`${endpoint}-spreadsheet`, parameters, signal, (message) => {
        if (message.summary) result = message;
      });
      const oldRows = rowsArea.textContent;
      showResult(result);
      if (rowsArea.textContent !== oldRows) {
        statusArea.append(notice("warn", "The result has changed. The file has the new rows, as shown below."));
      }
      statusArea.querySelector(".actions button:last-child")?.focus();
      download(`bindery-${endpoint}.xlsx`, file);
    } catch (error) {
      failure = errorNotice(error);
      if (!signal.aborted) statusArea.append(failure);
    } finally {
      button.disabled = false;
    }
  });
  return button;
}
