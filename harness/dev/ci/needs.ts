/**
 * The prerequisites of tests, other than Node.js. A test declares one as a Vitest tag: `test("…", { tags: "mysql" },
 * …)`. The test is skipped if the prerequisite is missing.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { ownEnvironment } from "../../service/process/reaper.ts";
import { skewedClock } from "../../service/replicas/skewed-clock.ts";
import { cachedServer } from "../../service/toxiproxy/server.ts";
import { chromiumPath } from "../testing/browser.ts";
import { programPath } from "../testing/programs.ts";

export interface Need {
  /** Tells the user how to get the prerequisite, such as "install git". */
  readonly advice: string;
  readonly isMet: () => boolean;
  /** CI cannot install this need, so its tests may be skipped in CI too. */
  readonly dependsOnHost?: boolean;
  /** Only the `.ci/run` step of the same name provides this need. */
  readonly hasOwnStep?: boolean;
}

export const NEEDS: Readonly<Record<string, Need>> = {
  mysql: program("mariadb-server or MySQL", "mariadbd", "mysqld"),
  "sql-clients": {
    advice: "install psql, mysql, and sqlite3",
    isMet: () => ["psql", "mysql", "sqlite3"].every((name) => programPath(name)),
  },
  redis: program("redis-server", "redis-server"),
  rabbitmq: program("rabbitmq-server", "rabbitmq-server"),
  go: program("Go", "go"),
  maven: program("Maven", "mvn"),
  python: program("Python 3 with venv", "python3"),
  git: program("git", "git"),
  ps: program("procps", "ps"),
  wrk: program("wrk", "wrk"),
  chromium: { advice: "install Chromium", isMet: () => chromiumPath() !== null },
  faketime: { advice: "install libfaketime on Linux", isMet: () => skewedClock() !== null },
  toxiproxy: {
    advice: "install toxiproxy-server, or let `npm start` download it",
    isMet: () => programPath("toxiproxy-server") !== null || existsSync(cachedServer(ownEnvironment())),
  },
  linux: { advice: "use Linux", isMet: () => process.platform === "linux" },
  ipv6: {
    advice: "enable IPv6 on loopback",
    isMet: () => Object.values(networkInterfaces()).some((some) => some?.some(({ address }) => address === "::1")),
    dependsOnHost: true,
  },
  "pid-namespace": {
    advice: "run as root on Linux",
    isMet: () => spawnSync("unshare", ["--pid", "--fork", "--mount-proc", "true"]).status === 0,
    dependsOnHost: true,
  },
  kubernetes: {
    advice: "install micromamba and use `.ci/run kubernetes`",
    isMet: () => ["etcd", "kube-apiserver", "kube-controller-manager", "kubectl"].every((name) => programPath(name)),
    hasOwnStep: true,
  },
  docker: {
    advice: "install Docker and use `.ci/run docker`",
    isMet: () => process.env["IDEMPROOF_TEST_CONTAINERS"] === "on",
    hasOwnStep: true,
  },
};

export function missingNeeds(): ReadonlyMap<string, Need> {
  return new Map(Object.entries(NEEDS).filter(([, { isMet }]) => !isMet()));
}

function program(title: string, ...names: readonly string[]): Need {
  return { advice: `install ${title}`, isMet: () => programPath(...names) !== null };
}
