/** Reads the line hook's notes, and picks the most useful source lines for each statement. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { firstOfEach, grouped } from "../../core/grouped.ts";
import { orElse } from "../../core/or-else.ts";
import { remembered } from "../../core/remembered.ts";
import { CALLERS_MAX, lineText, type Source, type SourceLine } from "../../core/source-line.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { LineNote } from "../hooks/line-notes.ts";
import type { SourceFile } from "../source/project-files.ts";
import { type NotedSent, notedTexts, type Sent } from "./noted-texts.ts";
import { withoutPassingLines } from "./passing-lines.ts";
import { subclassesIn, withShownSubclass, withSubclass } from "./subclass-lines.ts";

/** How far from its call a statement's text may be in the source. */
const NEAR_LINES = { before: 1, after: 3 };
const OPENING_CHARACTERS = { least: 4, most: 40 };

export class SentLines {
  readonly #root: string;
  readonly #secrets: readonly string[];
  readonly #files = new Map<string, readonly string[]>();
  /** The names of all distinct statements so far. */
  readonly #seen = new Set<string>();
  /** For each stack frame seen so far, the frames that have called it. */
  readonly #callers = new Map<string, Set<string>>();
  /** For each stack frame seen so far, the number of distinct statements that have passed through it. */
  readonly #uses = new Map<string, number>();
  /** For each stack frame and its depth, the distinct statements that have passed through it, each with its caller. */
  readonly #through = new Map<string, { readonly caller: string; readonly text: string }[]>();
  readonly #openings = new Map<string, string>();
  readonly #nearTexts = new Map<string, string>();
  readonly #texts: () => readonly SourceFile[];
  #subclasses: ReturnType<typeof subclassesIn> | undefined;

  /** `texts` reads the project's files. It is called only when a stack frame is a method, to look up its class. */
  constructor(root: string, secrets: readonly string[], texts: () => readonly SourceFile[] = () => []) {
    this.#root = root;
    this.#texts = texts;
    this.#secrets = secrets;
  }

  read(notes: readonly LineNote[]): readonly NotedSent[] {
    const all = notedTexts(notes, (text) => redacted(text, this.#secrets)).map((one) => ({
      ...one,
      source: withSubclass(one.note.frames, (name) => this.#subclassNamed(name)),
    }));
    const nameOf = ({ text, source }: Sent): string => JSON.stringify([text, source]);
    for (const one of all) this.#note(nameOf(one), one);
    const shownOf = (one: Sent): Source => withShownSubclass(this.#sourceOf(this.#called(one)), one.source);
    const sources = new Map([...grouped(all, nameOf)].map(([name, [one]]) => [name, shownOf(one)]));
    // Packages get lines only if the project sends nothing itself. Otherwise its own nearest line says more.
    const hasOwn = [...sources.values()].some(([line]) => line && !isInstalled(line));
    const isShown = (line: SourceLine): boolean => !hasOwn || !isInstalled(line);
    return all.map((one) => ({ ...one, source: sources.get(nameOf(one))?.filter(isShown) ?? [] }));
  }

  #subclassNamed(name: string) {
    this.#subclasses ??= subclassesIn(this.#texts());
    return this.#subclasses.get(name);
  }

  /** Removes the stack frames that only forward a call, such as those of middleware and decorators. */
  #called({ source, ...sent }: Sent): Sent {
    const frames = source.filter(({ subclass }) => !subclass);
    // Keep the innermost frame if its source line contains the statement itself. Returning "" for that frame keeps it,
    // because "" never looks like a line that only forwards a call.
    const textOf = (one: SourceLine): string =>
      one === frames[0] && this.#quotes(one, sent.text) ? "" : (this.#linesOf(one.file)[one.line - 1] ?? "");
    return { ...sent, source: withoutPassingLines(frames, textOf) };
  }

  #note(name: string, whole: Sent): void {
    if (this.#seen.has(name)) return;
    const sent = this.#called(whole);
    this.#seen.add(name);
    const frames = sent.source.map(lineText);
    for (const [at, frame] of frames.entries()) {
      const caller = frames[at + 1];
      if (caller) this.#callers.set(frame, (this.#callers.get(frame) ?? new Set<string>()).add(caller));
      if (caller) remembered(this.#through, `${at} ${frame}`, () => []).push({ caller, text: sent.text });
      this.#uses.set(frame, (this.#uses.get(frame) ?? 0) + 1);
    }
  }

  #sourceOf(sent: Sent): Source {
    const lines = this.#withOwnFrame(this.#withoutDetours(this.#withoutWrappers(sent)));
    const source = firstOfEach(lines, lineText);
    // Stop at a line that cannot be read. Its file may be build output that exists only in the project's copy.
    const unknown = source.findIndex((one) => !isInstalled(one) && this.#linesOf(one.file)[one.line - 1] === undefined);
    return unknown < 0 ? source : source.slice(0, unknown);
  }

  /**
   * Starts the stack at the line that contains the statement. If there is none, skips wrappers that send their caller's
   * statement.
   */
  #withoutWrappers({ text, source }: Sent): Source {
    // Prefer a match on the line itself, because a wrapper may be directly above the line with the statement.
    const exact = source.findIndex((one) => this.#quotes(one, text, { before: 0, after: 0 }));
    const quoting = exact >= 0 ? exact : source.findIndex((one) => this.#quotes(one, text));
    return source.slice(
      quoting >= 0 ? quoting : source.findIndex((one, at) => at === source.length - 1 || !this.#isWrapper(one, at)),
    );
  }

  /**
   * Removes the stack frames of a wrapper that only runs a callback, such as `transaction(work)`. A wrapper's frame
   * lies between two frames of another file. So does a subclass's handler that its base class calls, but that frame is
   * kept.
   */
  #withoutDetours(source: Source): Source {
    const at = source.findIndex((inner, index) => {
      const [middle, outer] = source.slice(index + 1);
      if (middle === undefined || middle.file === inner.file || outer?.file !== inner.file) return false;
      return this.#isNested(inner, outer) || (this.#callers.get(lineText(middle))?.size ?? 0) > 1;
    });
    return at < 0 ? source : this.#withoutDetours(source.toSpliced(at + 1, 2));
  }

  /** Whether `inner` is in a block that `outer` opens, judging by the indentation. */
  #isNested(inner: SourceLine, outer: SourceLine): boolean {
    const lines = this.#linesOf(outer.file).slice(outer.line - 1, inner.line);
    const [opening, ...block] = lines.map((text) => text.search(/\S/)).filter((indent) => indent >= 0);
    return opening !== undefined && block.every((indent) => indent > opening);
  }

  /**
   * Makes sure that the route's own code is among the innermost stack frames, because a report shows only those. It
   * assumes that the frame shared by the fewest statements is the route's own. If that frame is too far out, it drops
   * the helper frames between that frame and the innermost one.
   */
  #withOwnFrame(source: Source): Source {
    const uses = source.map((one) => this.#uses.get(lineText(one)) ?? 0);
    const own = uses.indexOf(Math.min(...uses));
    return own > CALLERS_MAX ? source.toSpliced(1, own - 1) : source;
  }

  #quotes(line: SourceLine, text: string, reach = NEAR_LINES): boolean {
    const opening = remembered(this.#openings, text, () => openingOf(text));
    return opening.length >= OPENING_CHARACTERS.least && this.#near(line, reach).includes(opening);
  }

  #isWrapper(line: SourceLine, depth: number): boolean {
    const through = this.#through.get(`${depth} ${lineText(line)}`) ?? [];
    const [first = [], ...others] = grouped(through, ({ caller }) => caller).values();
    return others.some((other) => !other.some(({ text }) => first.some((one) => one.text === text)));
  }

  #near({ file, line }: SourceLine, reach: typeof NEAR_LINES): string {
    const [from, to] = [Math.max(0, line - 1 - reach.before), line + reach.after];
    return remembered(this.#nearTexts, `${file} ${from} ${to}`, () =>
      bare(this.#linesOf(file).slice(from, to).join("")),
    );
  }

  #linesOf(file: string): readonly string[] {
    const read = () => readFileSync(join(this.#root, file), "utf8").split("\n");
    if (!this.#files.has(file)) this.#files.set(file, orElse(read, []));
    return this.#files.get(file) ?? [];
  }
}

function isInstalled({ file }: SourceLine): boolean {
  return /(^|\/)(node_modules|(site|dist)-packages)\//.test(file);
}

function openingOf(text: string): string {
  const [start = ""] = text.replace(/^[A-Z]+ /, "").split(/[?$…]/);
  return bare(start).slice(0, OPENING_CHARACTERS.most);
}

function bare(text: string): string {
  return text.toLowerCase().replace(/[\s"'`]/g, "");
}
