/**
 * Refuses to start a service that could reach the developer's own stores outside a sandbox. Even a migration or a start
 * can write to them.
 */
import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { type Allowed, allowedBy } from "../../model/target/target-sandbox.ts";
import { liveStores } from "../../service/sandbox/live-stores.ts";
import { isAmong, risksInWords, risksOf } from "../../service/sandbox/risks.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Dialog } from "../dialog.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import type { Given } from "../proposal/proposal.ts";
import { allowedIn, startedTarget } from "./sandbox.ts";

interface Setting {
  readonly options: InitOptions;
  readonly dialog: Dialog;
  readonly files: ProjectFiles;
  /** Why this machine has no sandbox, or null if it has one. */
  readonly noSandbox: string | null;
  /** The paths of the partial target file and the output file. They are not searched for store addresses. */
  readonly targetFiles: readonly string[];
}

const WAYS_ON = [
  "Stop that server or move that file away while init runs, or remove the address from the project.",
  "If a test may change the data there, add --allow <address>.",
  "If you have checked that the commands of start do not use it, add --skip-address-check",
];

/** Throws a `usage` failure if a command outside the sandbox could reach one of the developer's own stores. */
export async function checkAddresses(given: Given, setting: Setting): Promise<void> {
  const { options, dialog, files, targetFiles } = setting;
  const start = mapIn(given.place, ["start"]);
  const gap = setting.noSandbox === null ? null : "this machine has no sandbox";
  const servers = givenServers(options);
  if (options.skipAddressCheck || (gap === null && servers.length === 0)) return;
  const allowed = allowedIn(start["sandbox"]).flatMap((entry) => allowedBy(entry) ?? []);
  const skipped = targetFiles.map((path) => resolve(path));
  const target = setting.noSandbox === null ? null : startedTarget(given);
  const stores = await (target === null ? liveStores(resolve(files.directory), skipped) : risksOf(target, skipped));
  const exposed = stores.filter(
    (store) => !isAmong(store, allowed, files.directory) && (gap !== null || isAmong(store, servers, files.directory)),
  );
  if (exposed.length === 0) return;
  const why = gap ?? "the sandbox does not cover other databases on a server that you gave to init";
  const found = risksInWords(why, exposed);
  if (await dialog.insists(found, "Have you checked that it does not?")) return;
  throw new Failure("usage", [`nothing was started: ${found}`, ...WAYS_ON].join("\n  "), { ways: WAYS_ON });
}

/** The database servers that the user gave. The sandbox lets the service reach all databases on them. */
function givenServers(options: InitOptions): readonly Allowed[] {
  const database = databaseOf(options, true);
  const urls = [database.kind === "url" ? database.url : undefined, process.env["IDEMPROOF_MYSQL_URL"]];
  return urls.flatMap((url) => allowedBy(url ?? "") ?? []);
}
