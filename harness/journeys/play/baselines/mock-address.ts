/**
 * Each replica has its own address of a mock. A service that hashes its provider's URL into a key or a fingerprint
 * therefore does not recognise a repeat on another replica. In production, all replicas have the same URL.
 */
import { filledIn, kindOf, namesIn } from "../../../core/placeholder.ts";
import type { Variables } from "../../../model/run/controls.ts";
import { withUrlParts } from "../../../service/start/start-names.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import type { Play } from "../play.ts";
import type { RouteSetting } from "../route-setting.ts";

/** Matches a hash or the port of an address. A plain number may be a time, which two plays share by chance. */
const WORDS = /\b(?=\d*[a-z])\w{8,}|(?<=127\.0\.0\.1:)\d+/gi;

/** Call this right after the control run on the second replica. `first` and `second` were played on the first one. */
export async function dependsOnMockAddress(setting: RouteSetting, first: Play, second: Play): Promise<boolean> {
  const { service, target, plays, comparison, controlRuns } = setting;
  const [shared, other] = [addressesOfFirst(setting), controlRuns.latest];
  if (Object.keys(shared).length === 0 || other === undefined || other.open.length > 0) return false;
  // A play that restarts the replicas would give each its own addresses again.
  if (plays.restoring.restarts) return false;
  // The experiment is needed only if the replicas store different values.
  const [ofSecond, ofOther] = [new Set(wordsOf(second)), new Set(wordsOf(other))];
  if (wordsOf(first).every((word) => !ofSecond.has(word) || ofOther.has(word))) return false;
  const usual = await repeatOn(setting, 0);
  const isRecognised = async (): Promise<boolean> => {
    const { responses, changes } = await repeatOn(setting, service.running.urls.length - 1);
    return responses[1]?.status === usual.responses[1]?.status && comparison.isEqual(changes, usual.changes);
  };
  if (await isRecognised()) return false;
  await target.restarts.spare(false, shared);
  const isCured = await isRecognised().finally(() => target.restarts.spare(false));
  // The restart alone may have helped, so the replica must fail again with its own addresses.
  return isCured && !(await isRecognised());
}

/** The variables that hold the address of a mock, as the first replica has them. */
function addressesOfFirst({ service: { running, target } }: RouteSetting): Variables {
  // Containers reach a mock at another address.
  if (running.folder === undefined || running.dependencies === undefined || running.urls.length < 2) return {};
  const names = withUrlParts(running.dependencies.namesOf(0));
  const variables = Object.entries(target.file.start?.env ?? {});
  const ofMocks = variables.filter(([, text]) => namesIn(text).some((name) => kindOf(name) === "dependency"));
  return Object.fromEntries(ofMocks.map(([name, text]) => [name, filledIn(text, names)]));
}

function wordsOf({ rows }: Play): readonly string[] {
  return JSON.stringify(rows.map(({ id, after }) => [id, after])).match(WORDS) ?? [];
}

async function repeatOn({ name, plays, target, learnt }: RouteSetting, replica: number): Promise<Play["end"]> {
  const play = await plays.send(sequenceTrial("clean", [name, name], { crossesReplicas: true }), async (one) => {
    for (const receiver of [0, replica]) {
      await one.send([name], receiver);
      await target.waits.drain(learnt.quietMs);
      await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    }
  });
  await play.look();
  return play.end;
}
