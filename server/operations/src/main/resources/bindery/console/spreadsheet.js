// Saves the result of a lookup as a spreadsheet. The node repeats the lookup, and writes the file.

import { errorNotice, link, smallButton } from "./dom.js";
import { lookup } from "./lookup.js";

const DOWNLOAD_MILLIS_MAX = 60_000;

export function saveButton(endpoint, parameters, signal) {
  const button = smallButton("Save as spreadsheet", async () => {
    button.disabled = true;
    try {
      const { file } = await lookup(`${endpoint}-spreadsheet`, parameters, signal);
      const url = URL.createObjectURL(new Blob([Uint8Array.from(atob(file), (octet) => octet.charCodeAt(0))]));
      Object.assign(link(url, ""), { download: `bindery-${endpoint}.xlsx` }).click();
      setTimeout(() => URL.revokeObjectURL(url), DOWNLOAD_MILLIS_MAX);
    } catch (error) {
      if (!signal.aborted) button.parentElement.after(errorNotice(error));
    } finally {
      button.disabled = false;
    }
  });
  return button;
}
