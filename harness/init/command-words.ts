/** Reads a shell command far enough to find its secrets, and to put a variable in the place of one. */
import { existsSync } from "node:fs";

const QUOTED = /"(?:\\.|[^"\\])*"|'[^']*'/.source;
const WORD = new RegExp(`(?:${QUOTED}|[^\\s;&|()<>"'])+`, "g");
/** These programs take a password after a flag of one letter. */
const SHORT_FLAG =
  /(?:(?:mysql|mariadb)\w* (?:[^;&|]* )?-p|redis-cli (?:[^;&|]* )?-a |curl (?:[^;&|]* )?(?:-u|--user) ["']?[^\s:]*:)["']?([^\s"']+)/g;
/** A word of this form may be a key even without a name. Other words are mostly files and code. */
const MAY_BE_KEY = /^[\w+=-]{16,}$/;

/**
 * Lists each word of the command with its variable or option, such as `TOKEN` or `api-key`. A word without one is named
 * as an argument or as a path.
 */
export function namedWordsIn(command: string): readonly (readonly [name: string, value: string])[] {
  const words = (command.match(WORD) ?? []).map((word) =>
    word.replace(new RegExp(QUOTED, "g"), (one) => one.slice(1, -1)),
  );
  const named = words.flatMap((word, index): readonly (readonly [string, string])[] => {
    if (/\s/.test(word) && !/^[\w.-]+=/.test(word)) return [["path", word], ...namedWordsIn(word)];
    const [, name, value = ""] = /^-*([\w.-]+)=(.*)/s.exec(word) ?? [];
    if (name !== undefined) return existsSync(value) ? [] : [[name, value]];
    if (word.startsWith("-") || existsSync(word)) return [];
    const [, option] = /^--(?!no-|skip-)([\w-]+)$/.exec(words[index - 1] ?? "") ?? [];
    return [[option ?? (MAY_BE_KEY.test(word) ? "argument" : "path"), word]];
  });
  const passwords = [...command.matchAll(SHORT_FLAG)].map(([, value = ""]) => ["password", value] as const);
  return [...named, ...passwords];
}

/** Whether the shell changes `text`, which the command has at the offset `at`. */
export function isExpanded(command: string, at: number, text: string): boolean {
  return quoteAt(command, at) !== "'" && /[$`\\]/.test(text);
}

/** What makes the shell read `variable` in the place of `text`, which the command has at the offset `at`. */
export function variableAt(command: string, at: number, text: string, variable: string): string {
  const quote = quoteAt(command, at);
  if (quote === undefined) return `"$${variable}"`;
  if (quote === "'") return `'"$${variable}"'`;
  return /\w/.test(command[at + text.length] ?? "") ? `$${variable}""` : `$${variable}`;
}

/** The quote that is open at this offset. */
function quoteAt(command: string, at: number): string | undefined {
  const closed = new RegExp(`^(?:\\\\.|${QUOTED}|[^"'\\\\])*`, "s");
  return /^["']/.exec(command.slice(0, at).replace(closed, ""))?.[0];
}
