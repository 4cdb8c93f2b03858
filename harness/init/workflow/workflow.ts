/**
 * Generates the workflows for GitHub Actions: a quick run and a bench for each pull request, and a full run each night.
 * They are two files, because GitHub disables a whole workflow with a schedule after 60 quiet days.
 */

import { join } from "node:path";
import { stringify } from "yaml";
import { withCaches } from "./cache-steps.ts";
import { CHECKOUT, checkoutStep } from "./checkout-step.ts";
import type { CiProject } from "./ci-project.ts";
import type { PackageSource } from "./own-package.ts";
import { planStep } from "./plan-step.ts";
import { secretSteps, secretVariables } from "./secrets.ts";
import { installedCommand, mergeSetup, runSetup, setupVariables } from "./setup-steps.ts";
import { type Step, verbatim } from "./step.ts";
import { targetArgument, type WorkflowFile, workflowFileOf } from "./workflow-file.ts";

/** The cron schedule of the nightly run. It avoids minute 0, when GitHub may delay or drop scheduled runs. */
const NIGHTLY = "17 2 * * *";
/** The time budgets of the runs. They stay below six hours, after which GitHub ends any job. */
const BUDGET_MINUTES = { pullRequest: 60, bench: 60, shard: 300 };
/** The extra time that a job gets beyond its budget, to install packages and to upload its report. */
const OVERHEAD_MINUTES = 30;
/** The commit that a merge queue builds on, or the branch that a pull request targets, or else the default branch. */
const BASE =
  "${{ github.event.merge_group.base_sha || format('origin/{0}', github.base_ref || github.event.repository.default_branch) }}";

export function gateWorkflow(project: CiProject, source: PackageSource): string {
  const file = workflowFileOf(project);
  const { suffix } = file;
  return textOf({
    name: `Idemproof${suffix.replace("-", " ")}`,
    on: { pull_request: null, merge_group: null, workflow_dispatch: null },
    permissions: { contents: "read" },
    // A push cancels the earlier run of its pull request. Any other run is alone in its group.
    concurrency: {
      group: `idemproof${suffix}-\${{ github.event_name == 'pull_request' && github.ref || github.run_id }}`,
      "cancel-in-progress": true,
    },
    // Branch protection knows a check only by the name of its job, so job names must differ between workflows.
    jobs: {
      [`idemproof${suffix}`]: pullRequestJob(project, source, file),
      ...(project.canBench && { [`key-cost${suffix}`]: benchJob(project, source, file) }),
    },
  });
}

export function nightlyWorkflow(project: CiProject, source: PackageSource): string {
  const file = workflowFileOf(project);
  const { suffix } = file;
  return textOf({
    name: `Idemproof${suffix.replace("-", " ")} (nightly)`,
    on: { schedule: [{ cron: NIGHTLY }], workflow_dispatch: null },
    permissions: { contents: "read" },
    jobs: {
      [`plan${suffix}`]: planJob(project),
      [`shard${suffix}`]: shardJob(project, source, file),
      [`nightly${suffix}`]: mergeJob(project, source, file),
    },
  });
}

function textOf(workflow: object): string {
  return stringify(workflow, { lineWidth: 0, nullStr: "", aliasDuplicateObjects: false });
}

function pullRequestJob(project: CiProject, source: PackageSource, file: WorkflowFile) {
  const minutes = BUDGET_MINUTES.pullRequest;
  // `--against` can select only the routes of `journeys`, and not `operations`. So use it only if there are journeys.
  const selects = project.journeys.length > 0;
  // Pass the branch name in an environment variable. Placed directly in the command, it could inject shell code.
  const base = { IDEMPROOF_BASE: BASE };
  const flags = `--quick${selects ? ' --against "$IDEMPROOF_BASE"' : ""} --budget ${minutes}m`;
  const run = runStep(project, source, file, ["run", flags], selects ? base : {});
  return {
    // This job has no condition, because GitHub counts a skipped required check as passed.
    ...runnerOf(project, minutes),
    steps: [
      checkoutStep(project, selects ? { "fetch-depth": 0 } : {}),
      ...secretSteps(project),
      // Save no cache in a merge queue, because later runs cannot read the cache of its temporary branch.
      ...withCaches(project, file, {
        setup: runSetup(project, source),
        run,
        savesIf: "github.event_name != 'merge_group'",
      }),
      uploadStep(project, "idemproof", "reports"),
    ],
  };
}

/** A job of its own, so that no other work shares its machine. It saves no cache, because the other job does. */
function benchJob(project: CiProject, source: PackageSource, file: WorkflowFile) {
  // A bench counts statements only at a database server. Without this limit, it could never pass another service.
  const limit = /\$\{(postgres|mysql|redis)/.test(project.values) ? "" : " --threshold 'p50 <= base + 10%'";
  const flags = `--against "$IDEMPROOF_BASE"${limit}`;
  const run = runStep(project, source, file, ["bench", flags], { IDEMPROOF_BASE: BASE });
  return {
    ...runnerOf(project, BUDGET_MINUTES.bench),
    steps: [
      checkoutStep(project, { "fetch-depth": 0 }),
      ...secretSteps(project),
      ...withCaches(project, file, { setup: runSetup(project, source), run }),
      uploadStep(project, "idemproof-key-cost", "reports"),
    ],
  };
}

function planJob(project: CiProject) {
  return {
    ...runnerOf(project, 0),
    outputs: { shards: "${{ steps.plan.outputs.shards }}" },
    steps: [{ uses: CHECKOUT }, planStep(project)],
  };
}

/** Builds the nightly job. It runs on the default branch, so every pull request can read the cache that it saves. */
function shardJob(project: CiProject, source: PackageSource, file: WorkflowFile) {
  const minutes = BUDGET_MINUTES.shard;
  const flags = `--shard "$IDEMPROOF_SHARD" --run-name "$GITHUB_RUN_ID" --budget ${minutes}m`;
  const run = runStep(project, source, file, ["run", flags], {
    IDEMPROOF_SHARD: "${{ matrix.shard }}/${{ strategy.job-total }}",
  });
  return {
    needs: `plan${file.suffix}`,
    ...runnerOf(project, minutes),
    strategy: { "fail-fast": false, matrix: { shard: `\${{ fromJSON(needs.plan${file.suffix}.outputs.shards) }}` } },
    steps: [
      checkoutStep(project),
      ...secretSteps(project),
      ...withCaches(project, file, { setup: runSetup(project, source), run, savesIf: "matrix.shard == 1" }),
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
  { path, nightlyPath }: WorkflowFile,
  [command, flags]: readonly ["run" | "bench", string],
  env: Step["env"],
): Step {
  return {
    name: "Run Idemproof",
    run: `${installedCommand(project, source)} ${command} ${targetArgument(project.file)} ${flags}`,
    env: {
      ...env,
      IDEMPROOF_CACHE_SCOPE: `\${{ hashFiles('${path}', '${nightlyPath}') }}`,
      ...setupVariables(project, source),
      ...secretVariables(project),
    },
  };
}

function uploadStep({ folder }: CiProject, name: string, path: string): Step {
  return { if: "always()", uses: "actions/upload-artifact@v7", with: { name, path: verbatim(join(folder, path)) } };
}
