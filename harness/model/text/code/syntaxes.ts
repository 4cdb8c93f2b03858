/** How each language whose code we quote writes its comments and its text literals. */

export interface Quote {
  /** Matches the opening of the literal. */
  readonly opens: RegExp;
  /** The source of a pattern for the end of a literal with this opening. */
  readonly closes: (opening: RegExpExecArray) => string;
  /** The source of a pattern for an escape, which cannot end the literal. Default: a backslash and any character. */
  readonly escape?: string;
  /** The source of a pattern for the start of code inside the literal. The code ends at the matching `}`. */
  readonly hole?: string;
}

export interface Syntax {
  /** Matches a whole comment, with its text in the group `text` or `block`. */
  readonly comment: RegExp;
  /** The first that matches is taken. */
  readonly quotes: readonly Quote[];
}

const SLASHES = /\/\/(?<text>.*)|\/\*(?<block>[\s\S]*?)(?:\*\/|$)/dy;
const HASH = /#(?!\{)(?<text>.*)|(?<=^|\n)=begin(?<block>[\s\S]*?)(?:\n=end|$)/dy;
export const NEVER = "(?!)";
const DOLLAR_HOLE = "\\$\\{";
const same = ([opening]: RegExpExecArray): string => opening.replace(/^\w+/, "");
/** A literal of one line ends with that line at the latest, so that a stray quote cannot shift all later ones. */
const sameInLine = (opening: RegExpExecArray): string => `${same(opening)}|(?=\\n)`;
const BRACKETS: Readonly<Record<string, string>> = { "(": ")", "[": "]", "{": "}", "<": ">" };
const paired = ([opening]: RegExpExecArray): string => `\\${BRACKETS[opening.slice(-1)] ?? opening.slice(-1)}`;

const LINE: Quote = { opens: /["']/y, closes: sameInLine };
const BLOCK: Quote = { opens: /"""/y, closes: same };
const LINES: Quote = { opens: /["'`]/y, closes: same };
/** A slash starts a regular expression where a value may start. Elsewhere it divides. */
const PATTERN: Quote = {
  opens:
    /\/(?<=(?:^|[(,=:[!&|?{;~]|=>|\b(?:return|case|when))\s{0,80}\/)(?=((?:\[(?:\\.|[^\]\\\n])*\]|\\.|[^/\\\n[])+)\/)/y,
  closes: ({ index, 1: body = "" }) => `(?<=^[\\s\\S]{${index + 1 + body.length}})/`,
  escape: NEVER,
};
const HERE_DOCUMENT: Quote = {
  opens: /<<(?:<\s?|[~-]|(?=["'A-Z]))["']?([A-Za-z_]\w*)["']?/y,
  closes: ([, word]) => `\\n[ \\t]*${word}\\b`,
  escape: NEVER,
};

export const JAVASCRIPT: Syntax = {
  comment: SLASHES,
  quotes: [LINE, { opens: /`/y, closes: same, hole: DOLLAR_HOLE }, PATTERN],
};
export const PYTHON: Syntax = {
  comment: /#(?<text>.*)/dy,
  quotes: [
    { opens: /\b(?:r?f|fr)(?:"""|''')/iy, closes: same, hole: "(?<!\\{)\\{(?!\\{)" },
    { opens: /\b(?:r?f|fr)["']/iy, closes: sameInLine, hole: "(?<!\\{)\\{(?!\\{)" },
    { opens: /"""|'''/y, closes: same },
    LINE,
  ],
};
const GO: Syntax = { comment: SLASHES, quotes: [LINE, { opens: /`/y, closes: same, escape: NEVER }] };
const JAVA: Syntax = { comment: SLASHES, quotes: [BLOCK, LINE] };
const KOTLIN: Syntax = {
  comment: SLASHES,
  quotes: [
    { ...BLOCK, escape: NEVER, hole: DOLLAR_HOLE },
    { ...LINE, hole: DOLLAR_HOLE },
  ],
};
const C_SHARP: Syntax = {
  comment: SLASHES,
  quotes: [{ ...BLOCK, escape: NEVER }, { opens: /@\$?"/y, closes: () => '"', escape: '""' }, LINE],
};
const RUST: Syntax = {
  comment: SLASHES,
  quotes: [
    { opens: /\bb?r(#*)"/y, closes: ([, hashes]) => `"${hashes}`, escape: NEVER },
    { opens: /"|'(?=\\|.')/y, closes: same },
  ],
};
const PHP: Syntax = {
  comment: /(?:\/\/|#(?!\[))(?<text>.*)|\/\*(?<block>[\s\S]*?)(?:\*\/|$)/dy,
  quotes: [HERE_DOCUMENT, LINES],
};
const RUBY: Syntax = {
  comment: HASH,
  quotes: [
    HERE_DOCUMENT,
    BLOCK,
    { opens: /"/y, closes: same, hole: "#\\{" },
    LINES,
    { opens: /(?:%[qQwWir]?|~[a-zA-Z])[([{<|]/y, closes: paired },
    PATTERN,
  ],
};
export const SQL: Syntax = {
  comment: /--(?<text>.*)|\/\*(?<block>[\s\S]*?)(?:\*\/|$)/dy,
  quotes: [{ opens: /["']/y, closes: same, escape: NEVER }],
};

const BY_ENDING: readonly (readonly [RegExp, Syntax])[] = [
  [/\.([cm]?[jt]s|[jt]sx)$/, JAVASCRIPT],
  [/\.py$/, PYTHON],
  [/\.go$/, GO],
  [/\.(java|swift)$/, JAVA],
  [/\.(kts?|scala)$/, KOTLIN],
  [/\.cs$/, C_SHARP],
  [/\.rs$/, RUST],
  [/\.php$/, PHP],
  [/\.(rb|exs?)$/, RUBY],
  [/\.sql$/, SQL],
];

/** Undefined for other files, such as YAML, in which any word may be a value. */
export function syntaxOf(file: string): Syntax | undefined {
  return BY_ENDING.find(([ending]) => ending.test(file))?.[1];
}
