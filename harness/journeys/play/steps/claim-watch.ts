/** Watches which jobs the polls claim while a trial injects its fault. */
import { until } from "../../../service/until.ts";
import type { Play } from "../play.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

/** A poll waits this long for the response, so that the job is seen before its claim. The request may need that job. */
const RESPONSE_MS_MAX = 500;

export function watchClaims(play: Play): Disposable | undefined {
  const { claims } = play;
  if (claims === undefined) return undefined;
  const { length } = play.outcomes;
  const starts = new WeakMap<object, Checkpoint | undefined>();
  // An error must not leave the poll hanging. The next look of the play reports a store that cannot be read.
  const read = () => play.target.state.checkpoint().catch(() => undefined);
  play.target.gate.claimWatch = {
    async beforePoll(session) {
      await until(() => play.outcomes.length > length, RESPONSE_MS_MAX);
      starts.set(session, await read());
    },
    async afterClaim(session, tables) {
      const [from = play.base, to] = [starts.get(session), await read()];
      if (to) claims.note(from, to, tables);
    },
  };
  return {
    [Symbol.dispose]() {
      play.target.gate.claimWatch = undefined;
    },
  };
}
