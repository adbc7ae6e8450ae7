// Calls the node's lookup endpoints. Each line of a response is a message of lookup.proto in JSON.

const URL_LENGTH_MAX = 4_000; // the node reads a request line of up to 4,096 bytes

async function* lines(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let partial = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const parts = (partial + chunk.value).split("\n");
    partial = parts.pop();
    yield* parts;
  }
}

export const warnings = (summary) => [...summary.warnings, ...summary.relay_data_warnings];

// Returns the last message, which has the summary or file, and passes every message to onMessage. Aborting
// the signal closes the connection, which stops the node's scan. If the node sends an error, that
// message is the cause of the exception.
export async function lookup(endpoint, parameters, signal, onMessage = () => {}) {
  const url = `lookup/${endpoint}?${new URLSearchParams(parameters)}`;
  if (url.length > URL_LENGTH_MAX) throw new Error("the text is too long; enter only the address and the time");
  const response = await fetch(url, { signal }).catch((error) => {
    throw signal.aborted ? error : new Error("cannot connect to the node");
  });
  if (!response.ok) throw new Error((await response.text()).trim());
  let message;
  for await (const line of lines(response)) {
    message = JSON.parse(line);
    if (message.error) throw new Error(message.error, { cause: message });
    onMessage(message);
  }
  if (!message?.summary && !message?.file) throw new Error("the node's response is incomplete");
  return message;
}
