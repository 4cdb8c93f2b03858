/** Finishes a `--since` run without starting the service, if only documents and comments have changed in Git. */
import { join } from "node:path";
import { Journal } from "../../history/journal.ts";
import { emptyOf, RUN_FILES } from "../../history/report-directory.ts";
import type { Selection } from "../../model/target/selection.ts";
import { judgedFile } from "../judge/judged-file.ts";
import { finishIdle, type Idle } from "../shards/idle-shard.ts";
import type { FinishedRun, PartObserver } from "./finished-run.ts";

export async function finishUnchanged(
  idle: Idle,
  { ref, base }: Pick<Selection, "ref" | "base">,
  observer: PartObserver,
): Promise<FinishedRun> {
  const path = join(idle.directory, "history.ndjson");
  await emptyOf(idle.directory, RUN_FILES);
  {
    await using journal = new Journal(path);
    const selection = { ref, base, changed: [], unchanged: [], unreached: [] };
    journal.record({ type: "selected", at: 0, journey: "", selection, withoutRoute: [] });
    journal.record({ type: "ended", at: 0, ending: "done", message: null, clockSetMs: 0 });
  }
  return finishIdle(idle, observer, await judgedFile(path, observer.progress));
}
