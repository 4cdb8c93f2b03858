/**
 * Records a test with a separate range of ids for each table.
 * If the test or the service seems to rely on small ids, the test is recorded again with the original ids.
 */
import type { JourneyFile } from "../../../model/target/journeys.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import { withSpreadIds } from "../../play/state/spread-ids.ts";
import { type RecordedTest, TestFailure } from "../record-test.ts";
import { columnWithCutIds } from "./cut-ids.ts";
import { signOfFixedIds } from "./fixed-ids.ts";

interface Recording {
  readonly name: string;
  readonly fixedIds: JourneyFile["fixedIds"];
  record(): Promise<RecordedTest>;
  /** Called before the service restarts for the second recording. */
  onFallback(text: string): unknown;
}

export async function recordWithSpreadIds(target: RestorableTarget, recording: Recording): Promise<RecordedTest> {
  const { name, fixedIds, record, onFallback } = recording;
  const start = await target.state.checkpoint();
  if (fixedIds || withSpreadIds(start) === undefined) return record();
  const fallBack = async (reason: string): Promise<RecordedTest> => {
    await onFallback(
      `recording ${name} again with the ids that the database gives by default, because ${reason}. journeys.${name}.fixedIds: true skips the first try`,
    );
    await target.state.restore(start, { restarts: true });
    return record();
  };
  if (!(await target.state.rewrite((now) => withSpreadIds(now) ?? now))) return fallBack("a store refused other ids");
  if (fixedIds === false) return record();
  let recorded: RecordedTest;
  try {
    recorded = await record();
  } catch (error) {
    if (!(error instanceof TestFailure) || !error.hasRequests) throw error;
    return fallBack("it failed with other ids");
  }
  const sign = signOfFixedIds(recorded.exchanges);
  if (sign !== undefined) return fallBack(sign);
  const column = await columnWithCutIds(target, recorded);
  return column === undefined ? recorded : fallBack(`longer ids collide in the unique column ${column}`);
}
