// Builds DOM nodes. Every string becomes a text node and is never parsed as HTML.

export const byId = (id) => document.getElementById(id);

export function element(name, className, ...children) {
  const node = document.createElement(name);
  if (className) node.className = className;
  node.append(...children);
  return node;
}

// The tone is "good", "warn", "bad" or "neutral". The text alone must convey the state.
export const badge = (tone, text) => element("span", `badge ${tone}`, text);

export const note = (...children) => element("p", "note", ...children);

export const notice = (tone, ...children) => element("p", `notice ${tone}`, ...children);

// The node's messages may start with a name, so they are not capitalized.
export const errorNotice = (error) => notice("bad", `Error: ${error.message}`);

export const warningNotice = (text) => notice("warn", `Warning: ${text}`);

// Isolates the text's writing direction, so that it cannot reorder its neighbours. An address or a
// DUID wraps only after a colon, or after 28 digits: a DUID-LLT, which just fits on a phone.
export function identifier(text) {
  if (!/^[\da-f:/]+$/.test(text)) return element("bdi", "id", text);
  const groups = text.match(/[^:]{1,28}:{0,2}|:/g);
  return element("bdi", "id groups", ...groups.flatMap((group) => [element("wbr"), group]).slice(1));
}

export const detail = (...children) => element("span", "detail", ...children);

export function smallButton(text, onClick) {
  const button = element("button", "small", text);
  button.addEventListener("click", onClick);
  return button;
}

export function link(url, text) {
  const anchor = element("a", "", text);
  anchor.href = url;
  return anchor;
}

// Each column has a title, a function that returns the content of an item's cell, and optionally
// isNumeric. On narrow screens, the style sheet shows a table with many columns as a list.
export function table(columns, items) {
  const className = (column) => (column.isNumeric ? "number" : "");
  const headings = columns.map((column) => {
    const heading = element("th", className(column), column.title);
    heading.scope = "col";
    return heading;
  });
  const rows = items.map((item) => element("tr", "", ...columns.map((column) => {
    const cell = element("td", className(column), element("div", "", ...[column.cell(item)].flat()));
    cell.dataset.heading = column.title;
    return cell;
  })));
  return element("table", columns.length > 3 ? "stacked" : "",
    element("thead", "", element("tr", "", ...headings)), element("tbody", "", ...rows));
}

// Replaces the children, but keeps the nodes that have not changed. A refresh therefore keeps the
// focus and the user's text selection. Kept nodes also keep their old event listeners.
export function update(parent, ...children) {
  patchChildren(parent, element("div", "", ...children));
}

function patchChildren(current, next) {
  const oldNodes = [...current.childNodes];
  const newNodes = [...next.childNodes];
  newNodes.forEach((node, index) => {
    const old = oldNodes[index];
    if (!old) current.append(node);
    else if (old.cloneNode().isEqualNode(node.cloneNode())) patchChildren(old, node);
    else old.replaceWith(node);
  });
  oldNodes.slice(newNodes.length).forEach((old) => old.remove());
}
