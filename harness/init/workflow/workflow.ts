/** Generates the GitHub Actions workflow: a quick run of what a pull request has changed, and a full run each night. */

import { join } from "node:path";
import { stringify } from "yaml";
import { valueIn } from "../../target-file/file-value.ts";
import { unsetVariables } from "../summary.ts";
import { CHECKOUT, checkoutStep } from "./checkout-step.ts";
import type { CiProject } from "./ci-project.ts";
import type { PackageSource } from "./own-package.ts";
import { planStep } from "./plan-step.ts";
import { installedCommand, mergeSetup, runSetup } from "./setup-steps.ts";
import { type Step, verbatim } from "./step.ts";
import { targetArgument, type WorkflowFile, workflowFileOf } from "./workflow-file.ts";

const CACHE = "~/.cache/idemproof";
/** The cron schedule of the nightly run. It avoids minute 0, when GitHub may delay or drop scheduled runs. */
const NIGHTLY = "17 2 * * *";
/** The time budgets of the runs. They stay below six hours, after which GitHub ends any job. */
const BUDGET_MINUTES = { pullRequest: 60, shard: 300 };
/** The extra time that a job gets beyond its budget, to install packages and to upload its report. */
const OVERHEAD_MINUTES = 30;
/** The commit that a merge queue builds on, or the branch that a pull request targets, or else the default branch. */
const BASE =
  "${{ github.event.merge_group.base_sha || format('origin/{0}', github.base_ref || github.event.repository.default_branch) }}";

export function workflowText(project: CiProject, source: PackageSource): string {
  const file = workflowFileOf(project);
  const { suffix } = file;
  const workflow = {
    name: `Idemproof${suffix.replace("-", " ")}`,
    on: { pull_request: null, merge_group: null, schedule: [{ cron: NIGHTLY }], workflow_dispatch: null },
    permissions: { contents: "read" },
    // Branch protection knows a check only by the name of its job, so job names must differ between workflows.
    jobs: {
      [`idemproof${suffix}`]: pullRequestJob(project, source, file),
      [`plan${suffix}`]: planJob(project),
      [`shard${suffix}`]: shardJob(project, source, file),
      [`nightly${suffix}`]: mergeJob(project, source, file),
    },
  };
  return stringify(workflow, { lineWidth: 0, nullStr: "", aliasDuplicateObjects: false });
}

function pullRequestJob(project: CiProject, source: PackageSource, file: WorkflowFile) {
  const minutes = BUDGET_MINUTES.pullRequest;
  // `--against` can select only the routes of `journeys`, and not `operations`. So use it only if there are journeys.
  const selects = project.journeys.length > 0;
  // Pass the branch name in an environment variable. Placed directly in the command, it could inject shell code.
  const base = { IDEMPROOF_BASE: BASE };
  const flags = `--quick${selects ? ' --against "$IDEMPROOF_BASE"' : ""} --budget ${minutes}m`;
  const run = runStep(project, source, file, flags, selects ? base : {});
  return {
    // Run this job for a manually started workflow too, because GitHub counts a skipped required check as passed.
    if: "github.event_name != 'schedule'",
    ...runnerOf(project, minutes),
    steps: [
      checkoutStep(project, selects ? { "fetch-depth": 0 } : {}),
      ...runSetup(project, source),
      // Save no cache in a merge queue, because later runs cannot read the cache of its temporary branch.
      ...withCache(project, file, run, "github.event_name != 'merge_group'"),
      uploadStep(project, "idemproof", "reports"),
    ],
  };
}

function planJob(project: CiProject) {
  return {
    if: "github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'",
    ...runnerOf(project, 0),
    outputs: { shards: "${{ steps.plan.outputs.shards }}" },
    steps: [{ uses: CHECKOUT }, planStep(project)],
  };
}

/** Builds the nightly job. It runs on the default branch, so every pull request can read the cache that it saves. */
function shardJob(project: CiProject, source: PackageSource, file: WorkflowFile) {
  const minutes = BUDGET_MINUTES.shard;
  const flags = `--shard "$IDEMPROOF_SHARD" --run-name "$GITHUB_RUN_ID" --budget ${minutes}m`;
  const run = runStep(project, source, file, flags, {
    IDEMPROOF_SHARD: "${{ matrix.shard }}/${{ strategy.job-total }}",
  });
  return {
    needs: `plan${file.suffix}`,
    ...runnerOf(project, minutes),
    strategy: { "fail-fast": false, matrix: { shard: `\${{ fromJSON(needs.plan${file.suffix}.outputs.shards) }}` } },
    steps: [
      checkoutStep(project),
      ...runSetup(project, source),
      ...withCache(project, file, run, "matrix.shard == 1"),
      // Put the attempt number into the artifact's name. After "Re-run failed jobs", the merge job then gets the
      // results of both attempts.
      uploadStep(project, "idemproof-shard-${{ matrix.shard }}-${{ github.run_attempt }}", "reports/latest"),
    ],
  };
}

function mergeJob(project: CiProject, source: PackageSource, { suffix }: WorkflowFile) {
  return {
    needs: `shard${suffix}`,
    if: `always() && needs.shard${suffix}.result != 'skipped'`,
    ...runnerOf(project, 0),
    steps: [
      checkoutStep(project),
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

function runStep(
  project: CiProject,
  source: PackageSource,
  { path }: WorkflowFile,
  flags: string,
  env: Step["env"],
): Step {
  const { file, text } = project;
  const secrets = unsetVariables(text, {}).map((name) => [name, `\${{ secrets.${name} }}`]);
  return {
    name: "Run Idemproof",
    run: `${installedCommand(project, source)} run ${targetArgument(file)} ${flags}`,
    env: { ...env, IDEMPROOF_CACHE_SCOPE: `\${{ hashFiles('${path}') }}`, ...Object.fromEntries(secrets) },
  };
}

function uploadStep({ folder }: CiProject, name: string, path: string): Step {
  return { if: "always()", uses: "actions/upload-artifact@v7", with: { name, path: verbatim(join(folder, path)) } };
}

function withCache(project: CiProject, { suffix }: WorkflowFile, step: Step, savesIf: string): readonly Step[] {
  // Give each service its own cache keys. Otherwise it could restore a cache with only another service's migration.
  const prefix = `idemproof${suffix}-\${{ runner.os }}-`;
  const cache = cacheOf(project, prefix);
  return [
    { uses: "actions/cache/restore@v5", with: { ...cache, "restore-keys": prefix } },
    step,
    { if: `\${{ !cancelled() && ${savesIf} }}`, uses: "actions/cache/save@v5", with: cache },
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
function cacheOf(project: CiProject, prefix: string) {
  const folders = ["toxiproxy-*", "postgres", ...(startsWithSecrets(project) ? [] : ["migrations"])];
  return {
    path: folders.map((name) => `${CACHE}/${name}`).join("\n"),
    key: `${prefix}\${{ github.job }}-\${{ github.run_id }}-\${{ github.run_attempt }}`,
  };
}
