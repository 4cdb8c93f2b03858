/**
 * Hides the secrets in a log that only their place reveals. A password that is too short or too common to be replaced
 * everywhere is still hidden after its name, and a stack trace shows no literal of the code that it quotes.
 */
import { REDACTED } from "../../model/target/secrets.ts";
import { withoutLiterals } from "../../model/text/code/hidden-literals.ts";
import { JAVASCRIPT, PYTHON, type Syntax } from "../../model/text/code/syntaxes.ts";

const IN_URL = /(?<=:\/\/[^\s/:@"']{0,100}:)[^\s/"']+(?=@)/g;
const NAME = "(?:[pP]assw(?:or)?d|PASSW(?:OR)?D|_(?:PASS|PIN|SECRET|TOKEN|API_KEY))";
/**
 * Matches one word in quotes, or after `=`. Several words, or a word after a bare colon, are often a message about the
 * variable.
 */
const AFTER_NAME = new RegExp(
  `(?<=${NAME}["']?(?:: ?|=| => )["'])[^\\s"']+(?=["'])|(?<=${NAME}=)(?![$[]|(?:undefined|null|None)\\b)[^\\s"'&,;)]+`,
  "g",
);
const MAY_HAVE_SECRET = /:\/\/|pass|_(pin|secret|token|api_key)/i;
/** Node.js prints the line that threw below its place. */
const NODE_PLACE = /^(file:\/\/)?\/(?!.*\/node_modules\/).*\.[cm]?[jt]sx?:\d+$/;
/** Python prints each line of a traceback below its place, and indents it further. */
const PYTHON_PLACE = /^([\s|]*)File "(?!.*(?:site-packages|lib\/python)).*", line \d+/;
/** Matches the margin of a code frame, which compilers and test runners print. */
const MARGIN = /^\s*(?:[>❯] +)?\d+ ?\| /;

export class LogSecrets {
  /** The language and the least indentation of the code that the next line may quote. */
  #quoted: { readonly syntax: Syntax; readonly indent: number } | undefined;

  /** `text` has whole lines, and continues the text of the last call. */
  hiddenIn(text: string): string {
    const clean = text.replace(/[^\n]*\n/gy, (line) => `${this.#withoutCode(line.slice(0, -1))}\n`);
    return MAY_HAVE_SECRET.test(clean) ? clean.replace(IN_URL, REDACTED).replace(AFTER_NAME, REDACTED) : clean;
  }

  #withoutCode(line: string): string {
    const quoted = this.#quoted;
    const place = PYTHON_PLACE.exec(line);
    const isQuoted = place === null && quoted !== undefined && line.search(/[^\s|]/) >= quoted.indent;
    if (place !== null) this.#quoted = { syntax: PYTHON, indent: (place[1] ?? "").length + 1 };
    else if (NODE_PLACE.test(line)) this.#quoted = { syntax: JAVASCRIPT, indent: 0 };
    else if (!isQuoted || quoted.syntax === JAVASCRIPT) this.#quoted = undefined;
    const syntax = isQuoted ? quoted.syntax : MARGIN.test(line) ? JAVASCRIPT : undefined;
    return syntax === undefined ? line : withoutLiterals(line, syntax, () => false);
  }
}
