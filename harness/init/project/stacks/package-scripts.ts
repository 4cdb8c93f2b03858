/** Finds the package.json scripts that a command runs, so that `init` can show them in its plan. */
import { isMap, parseJson } from "../../../core/json.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { isHarmless, namesSecret, upperName } from "../settings/env-values.ts";

interface Script {
  readonly name: string;
  readonly text: string;
}

const CALL = /\b(?:npm|pnpm|yarn|bun|node(?= --run)|npm-run-all|run-[sp])\b([^;&|\n)]*)|\bnpm:([\w:*-]+)/g;
const INSTALLS = /(?:\b(?:npm|pnpm|yarn|bun) (?:ci|install|i)|(?:^|[;&|] *)yarn(?= *(?:$|[;&|])))\b/m;
const OF_AN_INSTALLATION = ["install", "prepublish", "prepare"];
const BUILD_TOOL =
  /^(npx |\S*\.bin\/)?(tsc|tsc-alias|tsup|nest build|next build|vite build|babel|swc|esbuild|webpack|rollup|rimraf|rm|cp|cpx|copyfiles|mkdir|echo|husky|patch-package|prisma generate)( |$)/;
const HIDDEN = "[redacted]";
const WORD = `"[^"]*"|'[^']*'|[^\\s;&|"']+`;

/**
 * Returns the scripts in the order in which they start, including their `pre` and `post` scripts and the scripts that
 * they call.
 */
export function scriptsRunBy(files: ProjectFiles, commands: string): readonly Script[] {
  const manifest = parseJson(files.text("package.json"));
  const { scripts: listed, prisma } = isMap(manifest) ? manifest : {};
  const scripts = isMap(listed) ? listed : {};
  const found = new Map<string, string>();
  const add = (name: string, text: unknown): void => {
    if (typeof text !== "string" || found.has(name)) return;
    found.set(name, text);
    follow(text);
  };
  const follow = (text: string): void => {
    const called = namesCalledBy(text, Object.keys(scripts));
    for (const name of INSTALLS.test(text) ? [...OF_AN_INSTALLATION, ...called] : called)
      for (const one of [`pre${name}`, name, `post${name}`]) add(one, scripts[one]);
    if (/prisma db seed/.test(text)) add("prisma.seed", isMap(prisma) ? prisma["seed"] : undefined);
  };
  follow(commands);
  return [...found].map(([name, text]) => ({ name, text }));
}

function namesCalledBy(text: string, names: readonly string[]): readonly string[] {
  const words = [...text.matchAll(CALL)].flatMap(([, rest, short]) => (short ?? rest ?? "").match(/[\w:.*-]+/g) ?? []);
  return words.flatMap((word) =>
    names.filter((name) => name === word || (word.endsWith("*") && name.startsWith(word.replace(/\*+$/, "")))),
  );
}

/** Whether the step only builds, and so uses no database. */
export function isBuildStep(step: string): boolean {
  return BUILD_TOOL.test(step.trim());
}

/** Whether the script is a placeholder that only prints a message. */
export function onlyPrints(script: string): boolean {
  const steps = script.replaceAll(/'[^']*'|"[^"`$]*"/g, "").split(/&&|;/);
  return steps.every((step) => /^\s*(echo\b[^|&<>`$]*|exit \d+)?\s*$/.test(step));
}

/** Redacts secrets in a script. Hosts, ports, and paths stay, because they show which database it uses. */
export function withoutSecrets(script: string): string {
  return script
    .replaceAll(/(:\/\/[^\s/:@]*:)\S*@/g, `$1${HIDDEN}@`)
    .replaceAll(/(:\/\/)[^\s/:@]{16,}@/g, `$1${HIDDEN}@`)
    .replaceAll(/\b(Bearer|Basic) +[^\s"']+/gi, `$1 ${HIDDEN}`)
    .replaceAll(
      /((?:mysql|mariadb)\w* (?:[^;&|]* )?-p|redis-cli (?:[^;&|]* )?-a |curl (?:[^;&|]* )?(?:-u|--user) )\S+/g,
      `$1${HIDDEN}`,
    )
    .replaceAll(new RegExp(`(--[\\w-]+ (?!-)|[\\w.-]+(?:=|: ))(?=(${WORD}))`, "g"), (start, _, value: string) =>
      isSecret(start, value) ? `${start}\0` : start,
    )
    .replaceAll(new RegExp(`\0(${WORD})`, "g"), HIDDEN)
    .replaceAll(/(?=[\w+=-]*\d)(?=[\w+=-]*[a-z])[\w+=-]{24,}|\b[sr]k_(live|test)_\w+/gi, HIDDEN);
}

/** `start` is the text before the value: a variable name such as `TOKEN=`, or an option such as `--password`. */
function isSecret(start: string, value: string): boolean {
  const name = upperName(start.replace(/^-+/, "").replace(/\W+$/, ""));
  if (value.startsWith("$") || isHarmless(name, value)) return false;
  return (
    namesSecret(name) ||
    (/^[A-Z][A-Z\d_]*=$/.test(start) && !/:\/\/|^["']?(-|[.~]?\/|localhost|127\.)|\.\w{1,7}$/.test(value))
  );
}
