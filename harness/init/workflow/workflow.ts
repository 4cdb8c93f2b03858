/** Generates the GitHub Actions workflow: a quick run of what a pull request has changed, and a full run each night. */

import { join } from "node:path";
import { stringify } from "yaml";
import { shellWord } from "../../core/shell-word.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { unsetVariables } from "../summary.ts";
import type { CiProject } from "./ci-project.ts";
import type { PackageSource } from "./own-package.ts";
import { planStep } from "./plan-step.ts";
import { installedCommand, mergeSetup, runSetup } from "./setup-steps.ts";
import { type Step, verbatim } from "./step.ts";

/** Relative to the root of the repository. */
export const WORKFLOW = ".github/workflows/idemproof.yml";

const CACHE = "~/.cache/idemproof";
const CHECKOUT = "actions/checkout@v5";
/** The cron schedule of the nightly run. It avoids minute 0, when GitHub may delay or drop scheduled runs. */
const NIGHTLY = "17 2 * * *";
/** The time budgets of the runs. They stay below six hours, after which GitHub ends any job. */
const BUDGET_MINUTES = { pullRequest: 60, shard: 300 };
/** The extra time that a job gets beyond its budget, to install packages and to upload its report. */
const OVERHEAD_MINUTES = 30;

export function workflowText(project: CiProject, source: PackageSource): string {
  const workflow = {
    name: "Idemproof",
    on: { pull_request: null, schedule: [{ cron: NIGHTLY }], workflow_dispatch: null },
    permissions: { contents: "read" },
    jobs: {
      idemproof: pullRequestJob(project, source),
      plan: planJob(project),
      shard: shardJob(project, source),
      nightly: mergeJob(project, source),
    },
  };
  return stringify(workflow, { lineWidth: 0, nullStr: "", aliasDuplicateObjects: false });
}

function pullRequestJob(project: CiProject, source: PackageSource) {
  const minutes = BUDGET_MINUTES.pullRequest;
  // `--since` can select only the routes of `journeys`, and not `operations`. So use it only if there are journeys.
  const selects = project.journeys.length > 0;
  // Pass the branch name in an environment variable. Placed directly in the command, it could inject shell code.
  const base = { IDEMPROOF_BASE: "origin/${{ github.base_ref || github.event.repository.default_branch }}" };
  const flags = `--quick${selects ? ' --since "$IDEMPROOF_BASE"' : ""} --budget ${minutes}m`;
  return {
    // Run this job for a manually started workflow too, because GitHub counts a skipped required check as passed.
    if: "github.event_name != 'schedule'",
    ...runnerOf(project, minutes),
    steps: [
      { uses: CHECKOUT, ...(selects && { with: { "fetch-depth": 0 } }) },
      ...runSetup(project, source),
      ...withCache(project, runStep(project, source, flags, selects ? base : {})),
      uploadStep(project, "idemproof", "reports"),
    ],
  };
}

function planJob(project: CiProject) {
  return {
    if: "github.event_name != 'pull_request'",
    ...runnerOf(project, 0),
    outputs: { shards: "${{ steps.plan.outputs.shards }}" },
    steps: [{ uses: CHECKOUT }, planStep(project)],
  };
}

/** Builds the nightly job. It runs on the default branch, so every pull request can read the cache that it saves. */
function shardJob(project: CiProject, source: PackageSource) {
  const minutes = BUDGET_MINUTES.shard;
  const flags = `--shard "$IDEMPROOF_SHARD" --run-name "$GITHUB_RUN_ID" --budget ${minutes}m`;
  const run = runStep(project, source, flags, { IDEMPROOF_SHARD: "${{ matrix.shard }}/${{ strategy.job-total }}" });
  return {
    needs: "plan",
    ...runnerOf(project, minutes),
    strategy: { "fail-fast": false, matrix: { shard: "${{ fromJSON(needs.plan.outputs.shards) }}" } },
    steps: [
      { uses: CHECKOUT },
      ...runSetup(project, source),
      ...withCache(project, run, "matrix.shard == 1"),
      // Put the attempt number into the artifact's name. After "Re-run failed jobs", the merge job then gets the
      // results of both attempts.
      uploadStep(project, "idemproof-shard-${{ matrix.shard }}-${{ github.run_attempt }}", "reports/latest"),
    ],
  };
}

function mergeJob(project: CiProject, source: PackageSource) {
  return {
    needs: "shard",
    if: "always() && needs.shard.result != 'skipped'",
    ...runnerOf(project, 0),
    steps: [
      { uses: CHECKOUT },
      ...mergeSetup(project, source),
      {
        uses: "actions/download-artifact@v8",
        with: { pattern: "idemproof-shard-*", path: verbatim(join(project.folder, "reports/shards")) },
      },
      { name: "Merge the shards", run: `${installedCommand(project, source)} merge reports/shards` },
      uploadStep(project, "idemproof-nightly-${{ github.run_attempt }}", "reports/merged"),
    ],
  };
}

function runnerOf({ folder }: CiProject, budgetMinutes: number) {
  return {
    "runs-on": "ubuntu-latest",
    "timeout-minutes": budgetMinutes + OVERHEAD_MINUTES,
    ...(folder !== "" && { defaults: { run: { "working-directory": verbatim(folder) } } }),
  };
}

function runStep(project: CiProject, source: PackageSource, flags: string, env: Step["env"]): Step {
  const { file, text } = project;
  const secrets = unsetVariables(text, {}).map((name) => [name, `\${{ secrets.${name} }}`]);
  return {
    name: "Run Idemproof",
    run: `${installedCommand(project, source)} run ${verbatim(shellWord(file.replace(/^-/, "./-")))} ${flags}`,
    env: { ...env, IDEMPROOF_CACHE_SCOPE: `\${{ hashFiles('${WORKFLOW}') }}`, ...Object.fromEntries(secrets) },
  };
}

function uploadStep({ folder }: CiProject, name: string, path: string): Step {
  return { if: "always()", uses: "actions/upload-artifact@v7", with: { name, path: verbatim(join(folder, path)) } };
}

function withCache(project: CiProject, step: Step, savesIf?: string): readonly Step[] {
  const cache = cacheOf(project);
  return [
    { uses: "actions/cache/restore@v5", with: { ...cache, "restore-keys": "idemproof-${{ runner.os }}-" } },
    step,
    { if: `\${{ !cancelled()${savesIf ? ` && ${savesIf}` : ""} }}`, uses: "actions/cache/save@v5", with: cache },
  ];
}

/**
 * Whether the target file's `start` section uses `${env:…}` variables, which may be secrets. Migrations must then not
 * be cached: their results may contain the secrets, and the workflow of any pull request can read the cache.
 */
export function startsWithSecrets({ target }: CiProject): boolean {
  return unsetVariables(JSON.stringify(valueIn(target, ["start"]) ?? ""), {}).length > 0;
}

/**
 * Returns the paths and the key of the cache. GitHub cannot update a cache entry, so each run saves under a new key.
 * The key needs no file hash, because Idemproof itself checks whether a cached result is still valid.
 */
function cacheOf(project: CiProject) {
  const folders = ["toxiproxy-*", "postgres", ...(startsWithSecrets(project) ? [] : ["migrations"])];
  return {
    path: folders.map((name) => `${CACHE}/${name}`).join("\n"),
    key: "idemproof-${{ runner.os }}-${{ github.job }}-${{ github.run_id }}-${{ github.run_attempt }}",
  };
}
