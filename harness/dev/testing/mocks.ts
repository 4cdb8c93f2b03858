/** Starts dependency mocks without a service, for tests that call the mocks directly. */
import { Failure } from "../../core/fail.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { withDocuments } from "../../service/dependency-documents.ts";
import { CallFaults } from "../../service/mocks/call-faults.ts";
import { Dependencies } from "../../service/mocks/dependencies.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { parseTarget } from "../../target-file/target-file.ts";

/** Parses a target file with these dependencies, and throws if it is invalid. `env` defaults to their addresses. */
export function fileWithDependencies(dependencies: object, env?: object): TargetFile {
  const addresses = Object.keys(dependencies).map((name) => [name, `\${dependency.${name}}`]);
  const written = {
    name: "a",
    start: { command: "run ${port}", ready: "GET /", env: env ?? Object.fromEntries(addresses) },
    operations: { create: { request: { method: "POST", path: "/", body: { a: "${operation}" } } } },
    dependencies,
  };
  return parseTarget(written, import.meta.dirname, (all) => new Failure("usage", JSON.stringify(all))).file;
}

export async function openMocks(declared: object) {
  const reaper = new Reaper();
  const dependencies = await Dependencies.open(
    reaper,
    await withDocuments(fileWithDependencies(declared), "."),
    new CallFaults(),
    {
      secrets: ["top-secret"],
    },
  );
  return {
    dependencies,
    urlOf: (name: string, replica = 0) => new URL(dependencies.namesOf(replica)[`dependency.${name}`] ?? ""),
    results: () => dependencies.log.calls.map(({ result }) => result),
    async [Symbol.asyncDispose]() {
      dependencies[Symbol.dispose]();
      await reaper[Symbol.asyncDispose]();
    },
  };
}
