/** `load` and `bench` need requests that work thousands of times. For a file with only journeys, `init` learns them first. */
import { readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { pathOfTarget } from "../api/named-target.ts";
import { ownCommand } from "../api/own-command.ts";
import { partsOfObject, type TargetParts } from "../api/target-parts.ts";
import { Failure } from "../core/fail.ts";
import { shellWord } from "../core/shell-word.ts";
import type { Backend } from "../environment/backend.ts";
import { removedAtEnd } from "../recording/removed-at-end.ts";
import { mapIn } from "../target-file/file-value.ts";
import { YamlSource } from "../target-file/yaml-source.ts";
import type { InitOptions } from "./init/init-options.ts";

interface Choices extends Pick<InitOptions, "skipAddressCheck"> {
  readonly database?: Backend | undefined;
}

/** The parts without the journeys. `path`: as the user named the target. */
export async function withOperations(parts: TargetParts, path = "", choices: Choices = {}): Promise<TargetParts> {
  const [first, ...others] = parts.filter(({ target }) => target.file.journeys === undefined);
  if (first !== undefined) return [first, ...others];
  const { directory } = parts[0].target;
  const keep = `${ownCommand("init")} ${shellWord(path)} --operations --output operations.yaml`;
  process.stderr.write(
    `${path} has only journeys, so operations are learned from them first. To keep those: ${keep}\n`,
  );
  // The paths in a target file start at its folder.
  const output = join(directory, `.operations-${process.pid}.yaml`);
  using _ = removedAtEnd(output);
  const { database, skipAddressCheck = false } = choices;
  const server = database && { database: database.kind === "url" ? database.url : database.kind };
  const options = { ...server, skipAddressCheck, skipDatabaseCheck: true, operations: true, yes: true, output };
  const failure = (why: string) =>
    new Failure("not-ready", `found no operation in the journeys: ${why}\n  For a draft to correct: ${keep}`);
  const { initFile } = await import("./init/init.ts");
  const { summary } = await initFile([await pathOfTarget(path)], options).catch((error: unknown) => {
    if (!(error instanceof Failure)) throw error;
    const lines = error.message.split("\n").filter((line) => !line.includes(basename(output)));
    throw failure(lines.join("\n"));
  });
  if (summary.operations.length === 0) throw failure(summary.notes.join("\n  "));
  process.stderr.write(`learned these operations: ${summary.operations.join(", ")}\n`);
  const { journeys: __, ...file } = mapIn(new YamlSource(await readFile(output, "utf8")).value, []);
  return partsOfObject(file, directory);
}
