/**
 * Parses the code blocks of a page of the manual:
 *
 * - `<!-- save: NAME -->` before a block marks a whole file, which the reader saves.
 * - `<!-- from: PATH -->` before a block marks an excerpt of a shipped file.
 * - A `bash` block has commands that a test runs. An `sh` block is not run.
 * - A `text` block has lines from the output of the `bash` block before it.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../testing/command.ts";

const DOCS = join(PROJECT, "docs");
const FOLDERS = ["start", "guides", "reference"];
const BLOCK = /^(?:<!-- (save|from): (\S+) -->\n\n?)?```(\w*)\n([\s\S]*?)^```/gm;

/** The manual's page about the scorecard. Each example on it gets its own test. Other pages get one test per page. */
export const SCORECARD = "start/scorecard";

export interface Block {
  readonly language: string;
  readonly text: string;
  /** The index in the page at which `text` begins. */
  readonly start: number;
  readonly savedAs: string | undefined;
  readonly takenFrom: string | undefined;
}

export interface ManualPage {
  readonly name: string;
  readonly path: string;
  readonly markdown: string;
  readonly blocks: readonly Block[];
}

/** A block of output. `step` is the index of the `bash` block that prints it. */
export interface Shown extends Block {
  readonly step: number;
}

/** The names of all pages, such as `guides/jobs`. */
export function pageNames(): readonly string[] {
  return FOLDERS.flatMap((folder) => readdirSync(join(DOCS, folder)).map((file) => `${folder}/${file}`)).flatMap(
    (path) => (path.endsWith(".md") ? path.slice(0, -".md".length) : []),
  );
}

export function readPage(name: string): ManualPage {
  const path = join(DOCS, `${name}.md`);
  const markdown = readFileSync(path, "utf8");
  const blocks = [...markdown.matchAll(BLOCK)].map(
    ({ 0: whole, 1: mark, 2: file, 3: language = "", 4: text = "", index }) => ({
      language,
      text,
      start: index + whole.length - "```".length - text.length,
      savedAs: mark === "save" ? file : undefined,
      takenFrom: mark === "from" ? file : undefined,
    }),
  );
  return { name, path, markdown, blocks };
}

export function stepsOf({ blocks }: ManualPage): readonly Block[] {
  return blocks.filter(({ language }) => language === "bash");
}

export function shownIn(page: ManualPage): readonly Shown[] {
  return page.blocks
    .filter(({ language }) => language === "text")
    .map((block) => ({ ...block, step: stepsOf(page).findLastIndex(({ start }) => start < block.start) }));
}
