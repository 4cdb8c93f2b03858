/**
 * The slow live tests that run at every seed. Each entry maps a test file to parts of the names of its tests. A
 * file is given by its path below `harness/`, without `.test.ts`.
 */
type Choice = Readonly<Record<string, readonly string[]>>;

const ALL = [""];

/** No broken route passes, and its correct twin does not fail. */
const VERDICTS: Choice = {
  "journeys/true-pass.integration": ["each defect", "the repaired studio", "no broken route passes"],
  "journeys/own-causes.integration": ["no failure comes from", "the broken twin"],
  "journeys/journeys.integration": ["a correct service passes", "five defects fail", "prevents a pass"],
  "journeys/client-view.integration": ALL,
  "journeys/earned-ticks.integration": ALL,
  "journeys/races.integration": ["races fail", "races pass"],
  "journeys/trials/bounds/bounds.integration": ALL,
  "journeys/trials/identity/identity.integration": ["under any name", "the repaired routes"],
  "runner/remote/hosted.integration": ["proves a", "a correct sandbox", "a hidden race"],
  "dev/testing/simulated-server.integration": ALL,
  "faults/process-faults.integration": ALL,
};

const DATA_OF_USERS: Choice = {
  "api/index.integration": ["allowHost"],
  "environment/sandbox/project-copy.integration": ALL,
  "environment/sandbox/sandbox.integration": ALL,
  "init/safety.integration": ["are not sent"],
  "init/sources.long": ["nothing is sent before"],
  "init/start/sandbox.integration": ["no seed and no request", "nothing runs outside"],
  "init/templates/traffic.integration": ["never sent to"],
  "journeys/record/suite/database/suite-role.integration": ALL,
  "journeys/record/suite/suite.integration": ["nothing of the user's"],
  "runner/remote/first-requests.integration": ["gets no request"],
  "stores/postgres/change-log.integration": ["a user's server"],
  "stores/postgres/existing-server.integration": ["a database of its own", "may be killed", "+ 100 ms"],
  "stores/postgres/given-server.integration": ALL,
  "stores/sqlite/change-log.integration": ["is not changed"],
};

const SECRETS: Choice = {
  "api/index.integration": ["secrets"],
  "cli/client/client.long": ["its secret"],
  "cli/crash.integration": ["hides secrets"],
  "cli/kept-secret.integration": ALL,
  "cli/replay.integration": ["no file contains"],
  "environment/process/reaper.integration": ["no secret", "stays out of"],
  "environment/replicas/replicas.integration": ["prints a secret"],
  "init/templates/traffic.integration": ["without their secrets"],
  "model/target/secrets.integration": ALL,
  "runner/sending/operation-setups.integration": ["a correct capture"],
  "stores/postgres/existing-server.integration": ["its password"],
  "stores/redis/redis.integration": ["no password"],
};

/** The files of earlier releases, and the first commands that a user types. */
const PROMISES: Choice = {
  "cli/released-runs.integration": ALL,
  "cli/readme.integration": ALL,
  "cli/init.integration": ["reaches a failure"],
};

export const ALWAYS = [VERDICTS, DATA_OF_USERS, SECRETS, PROMISES]
  .flatMap((choice) => Object.entries(choice))
  .map(([file, names]) => ({ path: `dist/harness/${file}.test.js`, names }));

export function alwaysRuns(path: string, name: string): boolean {
  return ALWAYS.some((entry) => entry.path === path && entry.names.some((words) => name.includes(words)));
}
