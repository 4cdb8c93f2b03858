/** Finds the relative links of a Markdown file. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

export interface Link {
  readonly text: string;
  /** The path of the linked file or folder. */
  readonly target: string;
  readonly anchor: string | undefined;
}

export function linksIn(path: string): readonly Link[] {
  const links = withoutCode(readFileSync(path, "utf8")).matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]*))?\)/g);
  return [...links].map(([text, file, anchor]) => ({ text, target: file ? join(dirname(path), file) : path, anchor }));
}

function withoutCode(markdown: string): string {
  return markdown.replace(/^```[\s\S]*?^```/gm, "").replace(/`[^`\n]*`/g, "code");
}
