/** A project for Go. */
import { dirname } from "node:path";
import { ranked } from "../sample.ts";
import type { ProjectFiles } from "./project-files.ts";
import { chained, type Stack } from "./stack.ts";

const WORKER = /worker|consumer/;
const MIGRATOR = /migrat/;

export function goStack(files: ProjectFiles): Stack | null {
  const libraries = files.text("go.mod").replaceAll(/^.*\/\/ indirect$/gm, "");
  const programs = files.sources
    .filter(({ path, text }) => path.endsWith(".go") && /^package main\b/m.test(text) && /^func main\(/m.test(text))
    .map(({ path }) => (dirname(path) === "." ? "." : `./${dirname(path)}`));
  const [server] = ranked(
    programs.filter((one) => !WORKER.test(one) && !MIGRATOR.test(one)),
    (one) => -Number(/api|serve|app|web|http|^\.$/.test(one)),
  );
  if (libraries === "" || server === undefined) return null;
  const [worker, migrator] = [WORKER, MIGRATOR].map((pattern) => programs.find((one) => pattern.test(one)));
  const readsPort = files.find(/"\w*(PORT|ADDR)\w*"/) !== undefined;
  const fixed = readsPort ? undefined : files.find(/(ListenAndServe|\.Run|\.Start|\.Listen)\("[\w.]*:\d+"/);
  return {
    title: "Go",
    install: chained(`go build -o .idemproof/server ${server}`, worker && `go build -o .idemproof/worker ${worker}`),
    migrate: migrator && `go run ${migrator}`,
    command: ".idemproof/server",
    workers: worker ? { worker: ".idemproof/worker" } : {},
    libraries,
    urlOf: (kind) =>
      kind === "mysql"
        ? "${mysql.user}:${mysql.password}@tcp(${mysql.host}:${mysql.port})/${mysql.database}?parseTime=true"
        : kind === "postgres" && libraries.includes("lib/pq")
          ? "${postgres}?sslmode=disable"
          : undefined,
    problem:
      fixed && `${fixed.place} listens on a fixed port, and a run starts several replicas: use os.Getenv("PORT") there`,
  };
}
