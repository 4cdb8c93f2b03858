/** Finds the operations of a service if the user names none: in the document that it serves, in a file, or in its code. */
import { join } from "node:path";
import { checkHosts } from "../../api/hosts.ts";
import { USUAL_PLACE } from "../../detect/key-place.ts";
import { bodiesOf } from "../../detect/openapi/bodies.ts";
import { type ApiDocument, mapOf, readDocument } from "../../detect/openapi/document.ts";
import { writesOf } from "../../detect/openapi/operations.ts";
import type { ProjectFiles } from "../../detect/project/project-files.ts";
import { documentOf, routesIn } from "../../detect/project/routes.ts";
import { draftTarget } from "../../detect/proposal/draft.ts";
import type { Given } from "../../detect/proposal/proposal.ts";
import type { Written } from "../../detect/sample.ts";
import { type SignedUp, signedUp } from "../../detect/sign-up.ts";
import { trafficTo } from "../../detect/traffic.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { firstLook } from "../first-look.ts";
import { servedDocument } from "./init-download.ts";
import { databaseOf, type InitOptions } from "./init-options.ts";
import { withStart } from "./init-trial.ts";

export interface Discovered extends ApiDocument {
  /** Where the operations come from. */
  readonly title: string;
  /** The bodies are guesses from the code. */
  readonly isGuessed: boolean;
  readonly users: SignedUp | null;
}

const DOCUMENT_FILE = /(^|\/)(openapi|swagger)[\w.-]*\.(json|ya?ml)$/;
const ANY_REQUEST = { method: "POST", path: "/", headers: {}, body: "" };

/** Starts one replica. A service that runs already gets only GET requests. */
export async function discovered(given: Given, files: ProjectFiles, options: InitOptions): Promise<Discovered> {
  const isStarted = "start" in given.place;
  const ready = valueIn(given.place, ["start", "ready"]);
  const { callers: _, ...own } = given.own ?? {};
  const alone = withStart({ ...given, own }, { replicas: 1, ready: ready ?? "GET /" });
  const target = draftTarget(alone, ANY_REQUEST, { placement: USUAL_PLACE });
  checkHosts(target.file, options.allowHost ?? []);
  const environment = {
    ...(isStarted && { database: databaseOf(options, true) }),
    takesAnyResponse: ready === undefined,
  };
  const hasCallers = Object.keys(mapOf(given.own?.["callers"])).length > 0 || options.header !== undefined;
  const maySignUp = isStarted && !hasCallers && valueIn(given.place, ["start", "seed"]) === undefined;
  return firstLook(target, environment, async ({ urls }, signal) => {
    const served = urls[0] && (await servedDocument(urls[0], documentPaths(files), {}, signal));
    const found = served ? { ...served, title: `GET ${served.path}`, isGuessed: false } : await inFolder(files);
    if (!found.isGuessed) addBodies(found.root, documentOf(files, routesIn(files)));
    const users = maySignUp ? await signedUp(trafficTo(urls, signal), writesOf(found.root)) : null;
    return { ...found, users };
  });
}

/** A generated document often has no fields, because the code lacks the annotations. */
function addBodies(root: Written, guessed: Written): void {
  for (const write of writesOf(root)) {
    const requestBody = valueIn(guessed, ["paths", write.ownPath, write.method.toLowerCase(), "requestBody"]);
    if (requestBody !== undefined && bodiesOf(write)[0] === "{}") Object.assign(write.operation, { requestBody });
  }
}

/** Where the code of NestJS, FastAPI, or Django puts its document. */
function documentPaths(files: ProjectFiles): readonly string[] {
  const hints = [
    [/SwaggerModule\.setup\(\s*["'`]\/?([\w/-]+)/, "-json"],
    [/openapi_url\s*=\s*["']\/([\w/.-]+)/, ""],
    [/path\(\s*["']([\w/.-]+)["'],\s*SpectacularAPIView/, ""],
    [/routePrefix:\s*["']\/([\w/-]+)/, "/json"],
  ] as const;
  return hints.flatMap(([pattern, ending]) => {
    const [, path] = files.find(pattern)?.match ?? [];
    return path === undefined ? [] : `/${path}${ending}`;
  });
}

async function inFolder(files: ProjectFiles): Promise<Omit<Discovered, "users">> {
  const paths = [
    ...files.paths,
    ...["json", "yaml", "yml"].flatMap((one) => [`docs/openapi.${one}`, `docs/swagger.${one}`]),
  ];
  for (const path of paths.filter((one) => DOCUMENT_FILE.test(one) && files.has(one))) {
    // Such a name may also be that of a generator's settings.
    const document = await readDocument(join(files.directory, path)).catch(() => null);
    if (document !== null) return { ...document, title: path, isGuessed: false };
  }
  return { root: documentOf(files, routesIn(files)), unread: [], title: "the code", isGuessed: true };
}
