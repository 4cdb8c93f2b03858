/** The steps that keep downloaded packages, and Idemproof's own results, from one job to the next. */
import type { CiProject } from "./ci-project.ts";
import { startsWithSecrets } from "./secrets.ts";
import type { Step } from "./step.ts";
import type { WorkflowFile } from "./workflow-file.ts";

const RESTORE = "actions/cache/restore@v5";
/** A step of its own, because `actions/cache` saves nothing after a job has found a bug. */
const SAVE = "actions/cache/save@v5";
const OWN_CACHE = "~/.cache/idemproof";

/** Where each package manager keeps its downloads on Linux, and the files that say which it needs. */
const MANAGERS = [
  { word: /\bnp[mx]\b/, folders: ["~/.npm/_cacache"], lists: ["package-lock.json", "package.json"] },
  { word: /\bpnpm\b/, folders: ["~/.local/share/pnpm/store"], lists: ["pnpm-lock.yaml"] },
  { word: /\byarn\b/, folders: ["~/.cache/yarn", "~/.yarn/berry/cache"], lists: ["yarn.lock"] },
  { word: /\bbun\b/, folders: ["~/.bun/install/cache"], lists: ["bun.lock*"] },
  { word: /\bpip3?\b|setup-python/, folders: ["~/.cache/pip"], lists: ["requirements*.txt", "pyproject.toml"] },
  { word: /\buv\b/, folders: ["~/.cache/uv"], lists: ["uv.lock"] },
  { word: /\bpoetry\b/, folders: ["~/.cache/pypoetry/artifacts"], lists: ["poetry.lock"] },
  { word: /\bpipenv\b/, folders: ["~/.cache/pipenv"], lists: ["Pipfile.lock"] },
];

interface Job {
  readonly setup: readonly Step[];
  readonly run: Step;
  /** The condition under which this job saves its caches. Without one, it only restores them. */
  readonly savesIf?: string;
}

export function withCaches(project: CiProject, { suffix }: WorkflowFile, job: Job): readonly Step[] {
  const packages = packageCache(project, suffix, job);
  const results = resultCache(project, suffix, job);
  if (job.savesIf === undefined) return [packages.restore, ...job.setup, results.restore, job.run];
  // `start.install` downloads packages too. With a secret they may be private, so they stay out of the cache.
  const running = startsWithSecrets(project) ? [packages.save, job.run] : [job.run, packages.save];
  return [packages.restore, ...job.setup, results.restore, ...running, results.save];
}

function packageCache({ values }: CiProject, suffix: string, { setup, savesIf }: Job) {
  const used = MANAGERS.filter(({ word }) => word.test(JSON.stringify(setup) + values));
  const path = used.flatMap(({ folders }) => folders).join("\n");
  const lists = used.flatMap((one) => one.lists.map((name) => `'**/${name}'`));
  const prefix = `packages-idemproof${suffix}-\${{ runner.os }}-`;
  const key = `${prefix}\${{ hashFiles(${lists.join(", ")}) }}`;
  return {
    restore: { id: "packages", uses: RESTORE, with: { path, key, "restore-keys": prefix } },
    save: {
      // GitHub cannot update an entry, so a job that has failed before its run must not save one.
      if: `\${{ !cancelled() && ${savesIf} && steps.results.outcome == 'success' && steps.packages.outputs.cache-hit != 'true' }}`,
      uses: SAVE,
      with: { path, key: "${{ steps.packages.outputs.cache-primary-key }}" },
    },
  };
}

/** Each run saves under a new key. It needs no file hash, because Idemproof checks whether a result is still valid. */
function resultCache(project: CiProject, suffix: string, { savesIf }: Job) {
  const folders = ["toxiproxy-*", "postgres", ...(startsWithSecrets(project) ? [] : ["migrations", "bases"])];
  // Give each service its own keys. Otherwise it could restore a cache with only another service's results.
  const prefix = `idemproof${suffix}-\${{ runner.os }}-`;
  const cache = {
    path: folders.map((name) => `${OWN_CACHE}/${name}`).join("\n"),
    key: `${prefix}\${{ github.job }}-\${{ github.run_id }}-\${{ github.run_attempt }}`,
  };
  return {
    restore: { id: "results", uses: RESTORE, with: { ...cache, "restore-keys": prefix } },
    save: { if: `\${{ !cancelled() && ${savesIf} && steps.results.outcome == 'success' }}`, uses: SAVE, with: cache },
  };
}
