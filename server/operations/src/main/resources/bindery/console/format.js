// Formats numbers, durations and times. All times are UTC.

// Accepts strings too, because the JSON form of a 64-bit protobuf number is a string.
export const number = (value) => Number(value).toLocaleString("en");

export const plural = (count, noun) => `${number(count)} ${noun}${Number(count) === 1 ? "" : "s"}`;

export function duration(millis) {
  const seconds = Math.floor(millis / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86400)} d`;
}

// A negative age means that the event has not happened yet.
export const ago = (millis) => (millis < 0 ? "never" : `${duration(millis)} ago`);

export function bytes(count) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  for (; count >= 1024 && unit < units.length - 1; unit++) count /= 1024;
  return `${count.toFixed(unit === 0 ? 0 : 1)} ${units[unit]}`;
}

// Takes seconds since 1970 and returns text such as "2026-03-17 14:00:00".
export const dateTime = (seconds) =>
  new Date(seconds * 1000).toISOString().replace("T", " ").slice(0, -".000Z".length);

export const timeOfDay = (seconds) => dateTime(seconds).slice(-"hh:mm:ss".length);
