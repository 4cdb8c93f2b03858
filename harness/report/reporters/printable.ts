/** Answers can contain control characters. In a report they must not break XML or move the cursor of a terminal. */

/** Replaces every control character, except line ends, with U+FFFD. */
export function printable<Report extends object>(report: Report): Report {
  return cleaned(report) as Report;
}

function cleaned(value: unknown): unknown {
  if (typeof value === "string") return value.replace(/[\p{Cs}\ufffe\uffff]|[^\P{Cc}\n]/gu, "\ufffd");
  if (Array.isArray(value)) return value.map(cleaned);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, cleaned(part)]));
}
