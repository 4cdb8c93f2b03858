/**
 * The slow live tests that run at every seed. Each entry maps a test file to parts of the names of its tests. A
 * file is given by its path below `harness/`, without `.test.ts`.
 */
import { SITUATION_IDS } from "../../model/run/scorecard.ts";

type Choice = Readonly<Record<string, readonly string[]>>;

const ALL = [""];

/** No broken route passes, and its correct twin does not fail. */
const VERDICTS: Choice = {
  "journeys/true-pass.integration": ["each defect", "the repaired studio", "without a meaning, no broken"],
  "journeys/own-causes.integration": ["no failure comes from", "the broken twin"],
  "journeys/journeys.integration": ["a correct service passes", "five defects fail", "prevents a pass"],
  "journeys/client-view.integration": ALL,
  "journeys/earned-ticks.integration": ALL,
  "journeys/whole-lists.integration": ALL,
  "cli/real-runs.integration": ALL,
  "journeys/play/service/service-clock.integration": ALL,
  "journeys/record/late-writes.integration": ["a write after the pause"],
  "journeys/races.integration": ["races fail", "races pass"],
  "journeys/trials/experiments/identity/identity.integration": ["under any name", "the repaired routes"],
  "operations/run/remote/hosted.integration": ["proves a", "a correct sandbox", "a hidden race"],
  "dev/testing/simulated-server.integration": ALL,
  "operations/faults/process-faults.integration": ALL,
};

interface Twins {
  readonly file: string;
  readonly broken: string;
  readonly correct: string;
}

/**
 * Two tests against real services for each kind of trial, and for `--since` and `--against`. One test must find the
 * bug in a broken service, and the other must pass a correct service. CI always runs both.
 */
export const TWINS: Readonly<Record<string, Twins>> = {
  ...Object.fromEntries(
    SITUATION_IDS.map((id) => [
      id,
      { file: "dev/docs/scorecard.long", broken: `the bug ${id} `, correct: "the bug none " },
    ]),
  ),
  rivals: {
    file: "journeys/trials/experiments/rivals/rivals.integration",
    broken: "with --route /payments",
    correct: "the correct market passes",
  },
  states: { file: "cli/released-runs.integration", broken: "fail a weakened guard", correct: "pass their service" },
  since: { file: "journeys/changes/since.integration", broken: "a broken handler fails", correct: "a correct change" },
  against: { file: "api/against/against.integration", broken: "a new failure beside", correct: "an old failure and" },
};

const DATA_OF_USERS: Choice = {
  "api/against/against.integration": ["in a sandbox that protects"],
  "api/index.integration": ["allowHost"],
  "init/safety.integration": ["are not sent"],
  "init/sources.long": ["nothing is sent before"],
  "init/journeys/traffic.integration": ["never sent to"],
  "journeys/record/suite/database/suite-role.integration": ALL,
  "journeys/record/suite/suite.integration": ["nothing of the user's"],
  "operations/run/remote/first-requests.integration": ["gets no request"],
  "service/stores/postgres/change-log.integration": ["a user's server"],
  "service/stores/sqlite/change-log.integration": ["is not changed"],
};

const SECRETS: Choice = {
  "cli/again-report.integration": ["no file contains"],
  "service/process/reaper.integration": ["no secret", "stays out of"],
};

/** The files of earlier releases, and the first commands that a user types. */
const PROMISES: Choice = {
  "cli/released-runs.integration": ALL,
  "cli/readme.integration": ALL,
  "cli/init.integration": ["reaches a failure"],
};

/** These patterns also find safety tests that are new, and so in no list. */
const SAFETY_PATH = /sandbox|secret|(existing|given)-server/;
const SAFETY_NAME = /secrets|(no|its|prints a) (secret|password)|stays secret|a user's server/;

const SAFETY = entriesOf(DATA_OF_USERS, SECRETS);
const OF_TWINS = Object.values(TWINS).map(({ file, broken, correct }) => ({ [file]: [broken, correct] }));
export const ALWAYS = [...SAFETY, ...entriesOf(VERDICTS, PROMISES, ...OF_TWINS)];

export function alwaysRuns(path: string, name: string): boolean {
  return isSafetyTest(path, name) || isListed(ALWAYS, path, name);
}

/** Whether the test guards secrets, the sandbox, or the data of users. `path` starts with `dist/`. */
export function isSafetyTest(path: string, name: string): boolean {
  return SAFETY_PATH.test(path) || SAFETY_NAME.test(name) || isListed(SAFETY, path, name);
}

function entriesOf(...choices: readonly Choice[]) {
  return choices
    .flatMap((choice) => Object.entries(choice))
    .map(([file, names]) => ({ path: `dist/harness/${file}.test.js`, names }));
}

function isListed(entries: typeof ALWAYS, path: string, name: string): boolean {
  return entries.some((entry) => entry.path === path && entry.names.some((words) => name.includes(words)));
}
