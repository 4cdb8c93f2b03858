/**
 * The entry point of the process that replays a journey's `file` against `$IDEMPROOF_URL`. It exits with code 1 if a
 * request fails.
 */
import { Failure } from "../../../core/fail.ts";
import { SAVED_JOURNEY } from "../../../model/target/journeys.ts";
import { withoutEnvironment } from "../../../model/target/secrets.ts";
import { readSavedJourney } from "../../../target-file/saved-journey.ts";
import { readTraffic } from "../files/traffic-file.ts";
import { ownRequests } from "../own-requests.ts";
import { linkJourney } from "./link-journey.ts";
import { playJourney } from "./play-journey.ts";

async function play(paths: readonly string[], url: URL): Promise<void> {
  const [first = ""] = paths;
  if (SAVED_JOURNEY.test(first)) return playJourney(await readSavedJourney(first), url);
  const recording = readTraffic(paths);
  const { failed } = await linkJourney(
    ownRequests(recording.requests, () => false),
    recording,
    url,
  );
  if (failed.length > 0) throw new Failure("not-ready", failed.map(({ line, why }) => `${line}: ${why}`).join("\n"));
}

await play(process.argv.slice(2), new URL(process.env["IDEMPROOF_URL"] ?? "")).catch((error: unknown) => {
  if (!(error instanceof Failure)) throw error;
  process.stderr.write(`${withoutEnvironment(error.message)}\n`);
  process.exitCode = 1;
});
