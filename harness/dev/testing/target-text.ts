/** Test helpers that build the text of a target file, and collect the errors that `readTarget` reports for it. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { readTarget } from "../../target-file/target-file.ts";

/** The lines of a valid target file. Each entry has a name, so that a test can replace it. */
const LINES = {
  name: "name: orders",
  start: "start: { command: node server.js, env: { PORT: '${port}', URL: '${postgres}' }, ready: GET /health }",
  operations:
    "operations:\n  create:\n    request: { method: POST, path: /orders, body: { amount: 1, id: '${operation}' } }",
  success: "    success: [201]",
  /** A slot for extra YAML keys inside the operation. */
  more: "",
  effects: "effects: { sql: select id as operation from ledger, on: postgres }",
  /** A slot for extra top-level YAML keys. */
  rest: "",
};

export type ChangedLines = Partial<Readonly<Record<keyof typeof LINES, string>>>;

export function targetText(changes: ChangedLines = {}): string {
  return Object.values({ ...LINES, ...changes })
    .filter((line) => line !== "")
    .join("\n");
}

const NOT_OUR_WORDS = /invalid input|zod|undefined\b|\[object/i;

/** Returns the errors that `readTarget` reports for a file with this content, without the file path. */
export async function mistakesIn(content: string | Buffer): Promise<readonly string[]> {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-target-text-"));
  const file = join(directory, "target.yaml");
  try {
    await writeFile(file, content);
    await readTarget(file);
    return [];
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== "usage") throw error;
    // Remove the path first, because the folder's random name could match `NOT_OUR_WORDS`.
    const message = error.message.replaceAll(`${file}:`, "");
    if (NOT_OUR_WORDS.test(message)) throw new Error(`a message shows what is inside: ${message}`);
    const [head = "", ...lines] = message.split("\n");
    return lines.length === 0 ? [head.trim()] : lines.map((line) => line.trim());
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
