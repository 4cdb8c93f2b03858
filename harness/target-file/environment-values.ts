/** `${env:NAME}` in a target file stands for a variable of the environment, so that the file itself holds no secrets. */

import { isMap } from "../core/json.ts";
import { SECRET_CHARACTERS_MIN } from "../model/target/secrets.ts";
import type { Path } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";

export interface Filled {
  readonly value: unknown;
  /** The values of the variables. They must not appear in any output. */
  readonly secrets: readonly string[];
  readonly mistakes: readonly Mistake[];
}

/** `$${env:NAME}` is an escape for the literal text. */
const VARIABLE = /(?<!\$)\$\{env:([^}]*)\}/g;

export function withEnvironment(input: unknown, env: Readonly<Record<string, string | undefined>>): Filled {
  const secrets = new Set<string>();
  const mistakes: Mistake[] = [];
  const filled = (value: unknown, path: Path): unknown => {
    if (typeof value === "string") return value.includes("${env:") ? filledText(value, path) : value;
    if (Array.isArray(value)) return value.map((one, index) => filled(one, [...path, index]));
    if (!isMap(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, filled(one, [...path, name])]));
  };
  const filledText = (text: string, path: Path): string =>
    text.replaceAll(VARIABLE, (whole, name: string) => {
      const value = env[name];
      const problem = isCommand(path)
        ? `found ${whole} in a command, expected $${name}: a shell reads it`
        : wrong(name, value);
      if (problem !== null) {
        mistakes.push({ path, problem });
        return whole;
      }
      secrets.add(value ?? "");
      return value ?? "";
    });
  const value = filled(input, []);
  return { value, secrets: [...secrets], mistakes };
}

/** Commands must not contain `${env:NAME}`, because logs show them. */
function isCommand(path: Path): boolean {
  if (path[0] === "command") return true;
  const isStep = ["install", "migrate", "prepare", "seed", "beside"].includes(String(path[1]));
  return path[0] === "start" && (isStep || path.at(-1) === "command");
}

function wrong(name: string, value: string | undefined): string | null {
  if (!value && name.includes(":"))
    return `found a default in \${env:${name.split(":")[0]}:…}, expected only the name of a variable`;
  if (!value)
    return `found \${env:${name}}, but the variable ${name} is empty or not set: run \`export ${name}=…\` first`;
  if (value.length >= SECRET_CHARACTERS_MIN) return null;
  // A short value would have to be redacted wherever its letters occur by chance.
  return `found \${env:${name}} with fewer than ${SECRET_CHARACTERS_MIN} characters, expected a longer value: such a short text cannot be hidden in reports. If it is no secret, write it into the file`;
}
