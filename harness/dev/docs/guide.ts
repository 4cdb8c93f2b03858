/**
 * Parses the code blocks of a page in docs/guides:
 *
 * - `<!-- save: NAME -->` before a block marks a whole file, which the reader saves.
 * - `<!-- from: PATH -->` before a block marks an excerpt of a shipped file.
 * - A `bash` block has commands that a test runs. An `sh` block is not run.
 * - A `text` block has lines from the output of the `bash` block before it.
 */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { PROJECT } from "../testing/command.ts";

const GUIDES = join(PROJECT, "docs", "guides");
const BLOCK = /^(?:<!-- (save|from): (\S+) -->\n\n?)?```(\w*)\n([\s\S]*?)^```/gm;

/** Selects docs/start/scorecard.md. That page is outside docs/guides, but marks its code blocks in the same way. */
export const SCORECARD = "scorecard";

export interface Block {
  readonly language: string;
  readonly text: string;
  /** The index in the page at which `text` begins. */
  readonly start: number;
  readonly savedAs: string | undefined;
  readonly takenFrom: string | undefined;
}

export interface Guide {
  readonly name: string;
  readonly path: string;
  readonly page: string;
  readonly blocks: readonly Block[];
}

/** A block of output. `step` is the index of the `bash` block that prints it. */
export interface Shown extends Block {
  readonly step: number;
}

export function guideNames(): readonly string[] {
  return readdirSync(GUIDES).flatMap((file) => (file.endsWith(".md") ? basename(file, ".md") : []));
}

export function readGuide(name: string): Guide {
  const path = join(name === SCORECARD ? join(PROJECT, "docs", "start") : GUIDES, `${name}.md`);
  const page = readFileSync(path, "utf8");
  const blocks = [...page.matchAll(BLOCK)].map(
    ({ 0: whole, 1: mark, 2: file, 3: language = "", 4: text = "", index }) => ({
      language,
      text,
      start: index + whole.length - "```".length - text.length,
      savedAs: mark === "save" ? file : undefined,
      takenFrom: mark === "from" ? file : undefined,
    }),
  );
  return { name, path, page, blocks };
}

export function stepsOf({ blocks }: Guide): readonly Block[] {
  return blocks.filter(({ language }) => language === "bash");
}

export function shownIn(guide: Guide): readonly Shown[] {
  return guide.blocks
    .filter(({ language }) => language === "text")
    .map((block) => ({ ...block, step: stepsOf(guide).findLastIndex(({ start }) => start < block.start) }));
}

/** Counts the words outside code blocks. Inline code counts as one word, and link addresses do not count. */
export function wordsOf({ page }: Guide): number {
  const prose = page
    .replace(BLOCK, "")
    .replace(/`[^`]*`/g, "code")
    .replace(/\]\([^)]*\)/g, "");
  return prose.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}
