/** The groups and examples in the `--help` of each command with many options. */
import { RUN_ONLY_FLAGS } from "../options/run-only-flags.ts";

export interface HelpLayout {
  /** The flags under each heading, in their order. The remaining options come last. */
  readonly groups: Readonly<Record<string, readonly string[]>>;
  readonly examples: readonly (readonly [purpose: string, command: string])[];
}

const EVERYDAY = "Everyday options";
const AT_URL = "A running service, without a target file";
const REQUEST_FLAGS = ["--url", "--request", "--body", "--header", "--curl"];
const JUDGING_FLAGS = ["--effects", "--success", "--outcome", "--volatile", "--contract"];
const TRAFFIC_FLAGS = [...REQUEST_FLAGS, ...JUDGING_FLAGS, "--dry-run"];
const LIMITS = "Limits for a running service";
const LIMIT_FLAGS = ["--allow-host", "--rate-limit", "--max-objects"];
const ORDER = "--url http://127.0.0.1:3000 --request 'POST /orders' --body @order.json";

export const HELP_LAYOUTS: Readonly<Record<string, HelpLayout>> = {
  init: {
    groups: {
      [EVERYDAY]: ["--record-command", "--run", "--yes", "--ci", "--output"],
      Recording: ["--record", "--record-port", "--record-variable", "--recorded-host"],
      "How the service starts": [
        "--start",
        "--compose",
        "--service",
        "--migrate",
        "--prepare",
        "--worker",
        "--ready",
        "--ready-timeout",
        "--env",
        "--env-file",
        "--dependency",
        "--database",
        "--url",
      ],
      "Requests, without a recording": [
        "--request",
        "--body",
        "--header",
        "--key-header",
        "--key-field",
        "--webhook",
        "--operations",
      ],
      "Safety checks": ["--allow-host", "--allow", "--skip-database-check", "--skip-address-check"],
      "With --run": ["--budget", "--bail", "--seed", "--report-dir"],
    },
    examples: [
      ["Record your smoke test, and test its routes", "init --run --record-command 'node smoke.mjs'"],
      ["Use a recording from the browser", "init session.har"],
      ["Add the check to GitHub Actions", "init --ci"],
    ],
  },
  run: {
    groups: {
      [EVERYDAY]: [
        "--quick",
        "--against",
        "--route",
        "--bail",
        "--open",
        "--keep",
        "--update-routes",
        "--seed",
        "--verbose",
      ],
      "In CI": [
        "--since",
        "--budget",
        "--resume",
        "--workers",
        "--known",
        "--fail-on-limits",
        "--report-dir",
        "--json",
        "--shard",
        "--run-name",
      ],
      [AT_URL]: [...REQUEST_FLAGS, ...RUN_ONLY_FLAGS, ...JUDGING_FLAGS],
      [LIMITS]: LIMIT_FLAGS,
      "Size of the run": ["--only", "--except", "--rounds", "--concurrency", "--timeout", "--no-minimise", "--dry-run"],
    },
    examples: [
      ["Test the service that `idemproof init` has set up", "run target.yaml --quick"],
      ["Test one route, and open the report", "run target.yaml --route 'POST /orders' --open"],
      ["Test a service that is already running", `run ${ORDER}`],
    ],
  },
  load: {
    groups: {
      [EVERYDAY]: ["--rate", "--duration", "--threshold", "--faults", "--operation", "--verbose"],
      Traffic: [
        "--stages",
        "--connections",
        "--route",
        "--budget",
        "--mix",
        "--pace",
        "--fault",
        "--timeout",
        "--lateness",
        "--seed",
      ],
      Results: ["--baseline", "--report-dir", "--json", "--metrics-port", "--keep-history", "--no-watch"],
      [AT_URL]: TRAFFIC_FLAGS,
      [LIMITS]: LIMIT_FLAGS,
      "Several machines": ["--shard", "--run-name", "--start-at"],
    },
    examples: [
      ["Find the highest rate", "load target.yaml"],
      ["Look for duplicates under faults", "load target.yaml --rate 100 --faults"],
      [
        "Limit the change from an earlier load",
        "load target.yaml --rate 100 --baseline load.json --threshold 'p99 < baseline + 10%'",
      ],
    ],
  },
  bench: {
    groups: {
      [EVERYDAY]: [
        "--route",
        "--operation",
        "--duration",
        "--against",
        "--threshold",
        "--report-dir",
        "--json",
        "--verbose",
      ],
      Traffic: ["--rate", "--pace", "--timeout", "--lateness", "--seed", "--aa"],
      Storage: ["--volume", "--retention", "--expired"],
      [AT_URL]: TRAFFIC_FLAGS,
      [LIMITS]: LIMIT_FLAGS,
    },
    examples: [
      ["Measure what a key costs", "bench target.yaml"],
      ["Fail a pull request that makes keys slower", "bench target.yaml --against origin/main"],
      ["Measure a service that is already running", `bench ${ORDER}`],
    ],
  },
};
