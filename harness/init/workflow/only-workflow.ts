/**
 * Handles `init --ci` when the target file is already complete. Only adds the workflow, and does not start the service.
 */
import { existsSync } from "node:fs";
import { Failure } from "../../core/fail.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { InitOptions } from "../options.ts";
import { type PartialFile, partialAt } from "../partial.ts";
import { isDraft } from "../proposal/target-text.ts";
import { CiProject } from "./ci-project.ts";
import { workflowPath, writeWorkflow } from "./write-workflow.ts";

const USUAL_FILES = ["target.yaml", "target.yml"];
/**
 * The options that are allowed when only adding a workflow. Any other option means that the user wants to change the
 * target file.
 */
const OWN_OPTIONS = ["ci", "yes", "json", "output", "verbose"];

/** Returns null if `init` must first write or complete a target file. */
export async function finishedFileOf(words: readonly string[], options: InitOptions): Promise<PartialFile | null> {
  if (!options.ci || words.length > 1 || Object.keys(options).some((name) => !OWN_OPTIONS.includes(name))) return null;
  const [named] = words;
  if (named !== undefined && options.output !== undefined) return null;
  const path = named ?? options.output ?? USUAL_FILES.find(existsSync);
  const file = path === undefined ? null : await partialAt(path);
  if (file === null || isDraft(file.text)) return null;
  return named === undefined || isWhole(file) ? file : null;
}

/** Whether the file has the keys that `init <file>` writes when it completes a partial file. */
function isWhole({ value }: PartialFile): boolean {
  const has = (...keys: readonly string[]): boolean => keys.some((key) => value[key] !== undefined);
  const isStarted = valueIn(value, ["start", "ready"]) !== undefined;
  return isStarted && has("operations", "journeys", "deliveries") && has("tables", "contract");
}

/** Resolves to notes for the user. */
export async function addWorkflow({ path, text, value }: PartialFile): Promise<readonly string[]> {
  if (value["start"] === undefined)
    throw new Failure("usage", `${path}: found no \`start\`, expected it for --ci, because CI must start the service`);
  const project = new CiProject(".", path, text);
  const workflow = workflowPath(project);
  return existsSync(workflow)
    ? [`${workflow} exists, and is not replaced: delete it to get a new one`]
    : writeWorkflow(project);
}
