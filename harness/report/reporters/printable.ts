/**
 * Escapes report text, which may come from the service. It must not break XML, move the terminal cursor, or inject a
 * line into a CI log.
 */
import { escaped, escapedCommand } from "../../core/escaped.ts";

/** The fields that hold shell commands. They are escaped differently, so that users can still paste them. */
const COMMANDS = new Set(["curl", "repeat", "replay", "command"]);

/** Escapes every control character, line breaks included. */
export function printable<Report extends object>(report: Report): Report {
  return cleaned(report, "") as Report;
}

function cleaned(value: unknown, field: string): unknown {
  if (typeof value === "string") return COMMANDS.has(field) ? escapedCommand(value) : escaped(value);
  if (Array.isArray(value)) return value.map((one) => cleaned(one, field));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [escaped(name), cleaned(part, name)]));
}
