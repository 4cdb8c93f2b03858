/**
 * Finds the operations of a service if the user names none. Looks in the OpenAPI document that it serves, in an OpenAPI
 * file, or in its code.
 */

import { join, resolve } from "node:path";
import { checkHosts } from "../../api/target/hosts.ts";
import { firstLook } from "../../api/terminal/first-look.ts";
import { isCredentialHeader } from "../../http/samples/key-place.ts";
import type { Written } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import type { Headers } from "../../model/target/operation.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { type ApiDocument, mapOf, readDocument } from "../../service/openapi/document.ts";
import { documentPaths } from "../../service/source/document-paths.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Dialog } from "../dialog.ts";
import { bodiesOf } from "../openapi/bodies.ts";
import { servedDocument } from "../openapi/download.ts";
import { writesOf } from "../openapi/operations.ts";
import type { InitOptions } from "../options.ts";
import { bareTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { rateLimitOf } from "../recovery/rate-limit.ts";
import type { DatabaseCheck } from "../start/database-check.ts";
import { singleStart } from "../start/single-start.ts";
import { readsKeyHeader } from "./code-hints.ts";
import { type Documented, documentedRequests } from "./documented-requests.ts";
import { learnRequests } from "./learn-requests.ts";
import { keyHeadersOf } from "./own-key.ts";
import { documentOf, postWith } from "./route-document.ts";
import { hasLimits } from "./seed.ts";
import { servedRoutes } from "./served-routes.ts";
import { type SignedUp, signedUp } from "./sign-up.ts";

export interface Discovered extends ApiDocument {
  /** Describes the source of the operations, such as a file path or "the code". */
  readonly title: string;
  /** True if there is no OpenAPI document, so the request bodies are guessed from the code. */
  readonly isGuessed: boolean;
  readonly users: SignedUp | null;
  /** The credentials that the service accepted, if it refused requests without them. */
  readonly caller: Written | null;
}

const DOCUMENT_FILE = /(^|\/)(openapi|swagger)[\w.-]*\.(json|ya?ml)$/;

/** Starts one replica, and tries the requests there. An already running service gets only GET requests. */
export async function discovered(
  given: Given,
  files: ProjectFiles,
  options: InitOptions & { readonly headers: Headers },
  dialog: Dialog,
  check: DatabaseCheck,
): Promise<Discovered> {
  const isStarted = "start" in given.place;
  const { callers: _, ...own } = given.own ?? {};
  const { alone, environment } = singleStart({ ...given, own }, { options, check });
  const target = bareTarget(alone);
  checkHosts(target.file, options.allowHost ?? []);
  const hasCallers = Object.keys(mapOf(given.own?.["callers"])).length > 0 || options.header !== undefined;
  return firstLook(target, environment, async ({ urls }, signal) => {
    const traffic = trafficTo(urls, signal, rateLimitOf(files));
    const served = urls[0] && (await servedDocument(urls[0], documentPaths(files), {}, signal));
    const described = served ? { ...served, title: `GET ${served.path}` } : await inFolder(files, given);
    const documented = documentedRequests(files);
    const routes = isStarted && !described ? await servedRoutes(traffic, routesIn(files)) : routesIn(files);
    const guessed = documentOf(files, routes);
    const shown = documented
      .filter(({ path }) => /^[\w/.-]+$/.test(path))
      .map(({ path, body }) => [path, postWith(body)]);
    const root = routes.length > 0 ? guessed : { ...guessed, paths: Object.fromEntries(shown) };
    const found = { ...(described ?? { root, unread: [], title: "the code" }), isGuessed: !described };
    if (described) {
      addBodies(found.root, guessed, ["{}"]);
      // The OpenAPI document has no body for a handler that reads the raw request, so use the documented examples.
      addBodies(found.root, { paths: Object.fromEntries(shown) }, ["{}", ""]);
    }
    if (!isStarted) return { ...found, users: null, caller: null };
    const hasSeed = valueIn(given.own, ["start", "seed"]) !== undefined;
    const users = hasCallers || hasSeed ? null : await signedUp(traffic, writesOf(found.root));
    const hints = {
      documented,
      hasLimits: hasLimits(files),
      hasKeyHeader: readsKeyHeader(files),
    };
    const headers = { ...keyHeadersOf(mapIn(given.place, ["start", "env"]), files), ...options.headers };
    const known = { ...alone, own: given.own ?? {}, caller: { headers }, ...(users && { callers: users.callers }) };
    const refusalOf = (caller: Written) => learnRequests(traffic, { ...known, caller }, found.root, hints);
    const refusal = await refusalOf(known.caller);
    if (refusal === null || hasCallers || users !== null) return { ...found, users, caller: null };
    const ofReadme = documentedCaller(documented);
    if (ofReadme && (await refusalOf(ofReadme)) === null) return { ...found, users, caller: ofReadme };
    // An OpenAPI document declares its credentials, so with a document `init` asks for them later.
    const caller = described ? null : await dialog.caller(withoutEnvironment(refusal), undefined);
    if (caller !== null) await refusalOf(caller);
    return { ...found, users, caller };
  });
}

/** Takes the credential headers from the first README example that has any. */
function documentedCaller(documented: readonly Documented[]): Written | undefined {
  const all = documented.map(({ headers }) => Object.entries(headers).filter(([name]) => isCredentialHeader(name)));
  const first = all.find((one) => one.length > 0);
  return first && { headers: Object.fromEntries(first) };
}

/**
 * Replaces empty bodies in the document with guessed ones. A generated document often has no fields, because the code
 * lacks annotations.
 */
function addBodies(root: Written, guessed: Written, empty: readonly string[]): void {
  for (const write of writesOf(root)) {
    const requestBody = valueIn(guessed, ["paths", write.ownPath, write.method.toLowerCase(), "requestBody"]);
    if (requestBody !== undefined && empty.includes(bodiesOf(write)[0] ?? ""))
      Object.assign(write.operation, { requestBody });
  }
}

async function inFolder(
  files: ProjectFiles,
  { place, directory = "." }: Given,
): Promise<(ApiDocument & { readonly title: string }) | null> {
  const paths = [
    ...files.paths,
    ...["json", "yaml", "yml"].flatMap((one) => [`docs/openapi.${one}`, `docs/swagger.${one}`]),
  ];
  const ofPeers = Object.values(mapIn(place, ["dependencies"])).map((one) =>
    resolve(directory, String(valueIn(one, ["openapi"]))),
  );
  const isOwn = (path: string): boolean => files.has(path) && !ofPeers.includes(resolve(files.directory, path));
  for (const path of paths.filter((one) => DOCUMENT_FILE.test(one) && isOwn(one))) {
    // Skips a file that is not a valid document. The settings of a generator may have such a name too.
    const document = await readDocument(join(files.directory, path)).catch(() => null);
    if (document !== null) return { ...document, title: path };
  }
  return null;
}
