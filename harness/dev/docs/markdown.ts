/** The pieces of Markdown that the reference pages are made of. Text is escaped, so that it shows as it was written. */
import type { Form } from "../../target-file/schema/form.ts";
import { orWords } from "../../target-file/schema/form-words.ts";

/** Text between backticks is code, and so are URLs and placeholders such as `${port}`. */
export function text(plain: string): string {
  const parts = plain.split(/(`[^`]+`|\$\{[^}]+\}|\w+:\/\/[^\s,]*)/);
  return parts
    .map((part, index) => (index % 2 === 0 ? part.replace(/[\\*_<>[\]~$]/g, "\\$&") : code(part.replaceAll("`", ""))))
    .join("");
}

/** A description on a line of its own. */
export function sentence(description = ""): string {
  return text(description.endsWith(".") ? description : `${description}.`);
}

/** What a form allows, with its fixed values as code. */
export function allowedBy(form: Form): string {
  return text(orWords([form]).replace(/"([^"]+)"/g, "`$1`"));
}

export function code(plain: string): string {
  return `\`${plain}\``;
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.map(cell).join(" | ")} |`).join("\n");
}

/** A vertical bar ends a cell, even within code. */
function cell(markdown: string): string {
  return markdown.replaceAll("|", "\\|");
}
