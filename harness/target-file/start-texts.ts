/** The texts of a target file in which Idemproof replaces `${port}` and other names. */
import { namesIn, withoutParts } from "../core/placeholder.ts";
import { type Json, mapIn, type Path, type PlacedText, valueIn } from "./file-value.ts";

export interface StartText extends PlacedText {
  /** Whether a shell runs the text, which may then also contain shell variables. */
  readonly isCommand: boolean;
}

const COMMANDS = [
  ["start", "install"],
  ["start", "migrate"],
  ["start", "migrate", "command"],
  ["start", "prepare"],
  ["start", "seed"],
  ["start", "command"],
  ["start", "baseline", "command"],
];
const MAPS_OF_TEXTS = [
  ["start", "files"],
  ["start", "env"],
  ["start", "redeploy", "env"],
  ["start", "baseline", "env"],
];

export function startTexts(file: Json): readonly StartText[] {
  const entriesOf = (path: Path): readonly Path[] => Object.keys(mapIn(file, path)).map((name) => [...path, name]);
  const commands = [...COMMANDS, ...entriesOf(["start", "beside"])];
  return [...textsAt(file, commands, true), ...textsAt(file, MAPS_OF_TEXTS.flatMap(entriesOf), false)];
}

function textsAt(file: Json, paths: readonly Path[], isCommand: boolean): readonly StartText[] {
  return paths.flatMap((path) => {
    const text = valueIn(file, path);
    return typeof text === "string" ? [{ path, text, isCommand }] : [];
  });
}

/** Returns the placeholders that a replica receives through its command, variables, or config files. */
export function namesGivenToReplicas(file: Json): ReadonlySet<string> {
  const others: Path = ["install", "migrate", "prepare", "seed", "beside"];
  const texts = startTexts(file).filter(({ path }) => !others.includes(path[1] ?? ""));
  return withoutParts(texts.flatMap(({ text }) => namesIn(text)));
}
