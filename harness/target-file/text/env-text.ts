/**
 * The names and the syntax of env files, in the forms that dotenv libraries and shells accept.
 *
 * `util.parseEnv` and `dotenv` cut `A=pa#ss` at the `#`, and miss `A` in `declare -x A="b"`. A secret that is misread
 * would not be hidden.
 */

export const ENV_FILE = /^\.env([._-][\w.-]+)?$|^[\w.-]+\.env$|^\.flaskenv$|^env[._-](example|sample|template)$/;
/** A variable that selects the settings for development, tests, or production. */
export const MODE_VARIABLE =
  /^((NODE|APP|APPLICATION|FLASK|PYTHON)_)?ENV(IRONMENT)?$|^(FLASK|APP|APPLICATION)_(CONFIG|CONFIGURATION|SETTINGS)$/;
export const SAMPLE = /example|sample|template|dist$|tpl$/;
const QUOTED = /"((?:\\.|[^"\\])*)"|'([^']*)'|[`“‘]([^`”’]*)[`”’]/.source;
const LINE = new RegExp(
  `^[^\\S\\n]*(?:(?:export|set|declare -x)\\s+|\\$env:)?([A-Za-z_][\\w.-]*)[^\\S\\n]*(?:=|: )[^\\S\\n]*(?:(?:${QUOTED});?[^\\S\\n]*(?:#.*)?|(.*))$`,
  "gm",
);
/**
 * Matches an unquoted multi-line private key. Its lines are removed before parsing, because the last one would look
 * like an assignment.
 */
const BARE_KEY = /(=[^\S\n]*-----BEGIN[^\n]*)\n(?:[\w+/=]+\n)+-----END.*/g;

export function assignmentsIn(text: string): readonly (readonly [name: string, value: string])[] {
  return [...text.replaceAll(BARE_KEY, "$1").matchAll(LINE)].map(([, name = "", double, single, ticked, bare = ""]) => [
    name,
    double?.replaceAll(/\\([n"\\])/g, (_, letter) => (letter === "n" ? "\n" : letter)) ??
      single ??
      ticked ??
      bare.replace(/(^|\s)#.*/, "").trim(),
  ]);
}
