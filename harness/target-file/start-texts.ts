/** The texts of a target file in which the lab replaces `${port}` and other names. */
import { namesIn } from "../core/placeholder.ts";
import { type Json, mapIn, type Path, valueIn } from "./file-value.ts";

export interface StartText {
  readonly path: Path;
  readonly text: string;
  /** A shell reads it, so it may also hold the shell's own variables. */
  readonly isCommand: boolean;
}

const COMMANDS = [
  ["start", "prepare"],
  ["start", "command"],
  ["start", "baseline", "command"],
];
const ENVIRONMENTS = [
  ["start", "env"],
  ["start", "redeploy", "env"],
  ["start", "baseline", "env"],
];

export function startTexts(file: Json): readonly StartText[] {
  const variables = ENVIRONMENTS.flatMap((path) => Object.keys(mapIn(file, path)).map((name) => [...path, name]));
  return [...textsAt(file, COMMANDS, true), ...textsAt(file, variables, false)];
}

function textsAt(file: Json, paths: readonly Path[], isCommand: boolean): readonly StartText[] {
  return paths.flatMap((path) => {
    const text = valueIn(file, path);
    return typeof text === "string" ? [{ path, text, isCommand }] : [];
  });
}

/** The names of the lab that a replica learns by its command or its environment. */
export function namesGivenToReplicas(file: Json): ReadonlySet<string> {
  const texts = startTexts(file).filter(({ path }) => path[1] !== "prepare");
  return new Set(texts.flatMap(({ text }) => namesIn(text)));
}
