/** Makes the processes of a service note which lines send their statements and calls. It slows them, so nothing is judged meanwhile. */
import { existsSync } from "node:fs";
import { copyFile, readFile, rm, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { z } from "zod";
import { copyBaseOf } from "../../core/user-paths.ts";
import type { Variables } from "../../model/run/controls.ts";
import type { Reaper } from "../process/reaper.ts";
import { withoutLinks } from "../sandbox/paths.ts";
import { PYTHON_HOOK } from "./python-hook.ts";

const NODE_FILE = "node-hook.cjs";

const lineNote = z.object({
  kind: z.enum(["start", "postgres", "mysql", "call"]),
  /** The SQL, or the method and the URL. It has values, so it never reaches the history. */
  text: z.string(),
  frames: z.array(z.object({ file: z.string(), line: z.int() })),
});

export type LineNote = z.output<typeof lineNote>;

export interface LineHook extends AsyncDisposable {
  /** The user's folder in which the paths of the notes start. */
  readonly root: string;
  /** Those since the last call. */
  newNotes(): Promise<readonly LineNote[]>;
}

/** Each process that starts before the result is disposed gets the hook. `project` may lie in a copy. */
export async function hookLines(reaper: Reaper, project: string): Promise<LineHook> {
  const directory = await reaper.makeDirectory("idemproof-lines-");
  const base = copyBaseOf(project);
  const original = withoutLinks(project.slice(base.length));
  const root = repositoryOf(original) ?? original;
  const notes = join(directory, "notes.jsonl");
  await writeFile(notes, "");
  await writeFile(join(directory, "sitecustomize.py"), PYTHON_HOOK);
  await copyFile(join(import.meta.dirname, NODE_FILE), join(directory, NODE_FILE));
  reaper.addedVariables = (env): Variables => ({
    IDEMPROOF_LINES: JSON.stringify({ notes, roots: [join(base, root, "/"), join(root, "/")] }),
    NODE_OPTIONS: `${env["NODE_OPTIONS"] ?? ""} --require ${JSON.stringify(join(directory, NODE_FILE))}`.trim(),
    PYTHONPATH: [directory, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
  });
  let count = 0;
  return {
    root,
    newNotes: async () => {
      const lines = (await readFile(notes, "utf8")).split("\n").slice(count, -1);
      count += lines.length;
      return lines.flatMap((line) => lineNote.safeParse(JSON.parse(line)).data ?? []);
    },
    [Symbol.asyncDispose]: async () => {
      reaper.addedVariables = undefined;
      await rm(notes, { force: true });
    },
  };
}

function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}
