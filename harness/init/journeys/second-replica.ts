/** Checks whether a second process of the service starts. One that keeps its data in files may lock them. */

import { firstLook } from "../../api/terminal/first-look.ts";
import { Failure } from "../../core/fail.ts";
import { ONE_PROCESS } from "../../service/replicas/replica.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";
import type { Proof } from "./test-for-run.ts";

/** A failure with a known cause, such as a fixed port, does not count. A run names its fix. */
export async function runsOnlyAlone({ given, on }: Proof, session: Session): Promise<boolean> {
  const start = JSON.stringify(valueIn(given.place, ["start"]) ?? {});
  const hasFiles = on !== undefined || start.includes("${scratch}");
  const isSettled = /\$\{(postgres|mysql|redis)/.test(start) || valueIn(given.place, ["start", "replicas"]);
  if (!hasFiles || isSettled) return false;
  try {
    return await firstLook(journeyTarget(given), singleStart(given, session).environment, async () => false);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return error.fix === ONE_PROCESS;
  }
}
