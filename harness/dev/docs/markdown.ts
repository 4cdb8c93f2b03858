/** The pieces of Markdown that the reference pages are made of. Text is escaped, so that it shows as it was written. */
import type { Form } from "../../target-file/schema/form.ts";
import { orWords } from "../../target-file/schema/form-words.ts";

/** Escapes text. Formats as code all text between backticks, URLs, and placeholders such as `${port}`. */
export function text(plain: string): string {
  const parts = plain.split(/(`[^`]+`|\$\{[^}]+\}|\w+:\/\/[^\s,]*)/);
  return parts
    .map((part, index) => (index % 2 === 0 ? part.replace(/[\\*_<>[\]~$]/g, "\\$&") : code(part.replaceAll("`", ""))))
    .join("");
}

/** Formats a description as a sentence that ends with a full stop. */
export function sentence(description = ""): string {
  return text(description.endsWith(".") ? description : `${description}.`);
}

/** Describes the values that a schema allows. Literal values are formatted as code. */
export function allowedBy(form: Form): string {
  return text(orWords([form]).replace(/"([^"]+)"/g, "`$1`"));
}

export function code(plain: string): string {
  return `\`${plain}\``;
}

/** Formats the example at the top of a page: a command and its output. `manual.long.test.ts` runs the command. */
export function example(command: string, ...output: readonly string[]): string {
  return ["```bash", command, "```", "", "```text", ...output, "```"].join("\n");
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.map(cell).join(" | ")} |`).join("\n");
}

/** Escapes vertical bars, because they end a cell even inside code. */
function cell(markdown: string): string {
  return markdown.replaceAll("|", "\\|");
}
