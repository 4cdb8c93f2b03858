/** Finds the OpenAPI document: the one that the user names, or else one that the service serves or the project has. */

import { join, resolve } from "node:path";
import { type ApiDocument, readDocument } from "../../service/openapi/document.ts";
import { documentPaths } from "../../service/source/document-paths.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";
import { documentAt, servedDocument } from "./download.ts";

const DOCUMENT_FILE = /(^|\/)(openapi|swagger)[\w.-]*\.(json|ya?ml)$/;

/** `address` is a path or a URL. */
export function namedDocument(address: string, allowedHosts: readonly string[]): Promise<ApiDocument> {
  return /^https?:\/\//i.test(address) ? documentAt(address, allowedHosts) : readDocument(address);
}

/** Returns null if there is none. */
export async function ownDocument(
  url: URL,
  files: ProjectFiles,
  { place, directory = "." }: Given,
  signal: AbortSignal,
): Promise<ApiDocument | null> {
  const served = await servedDocument(url, documentPaths(files), signal);
  if (served !== null) return announced(served, `GET ${served.path}`);
  const inDocs = ["json", "yaml", "yml"].flatMap((one) => [`docs/openapi.${one}`, `docs/swagger.${one}`]);
  const ofPeers = Object.values(mapIn(place, ["dependencies"])).map((one) =>
    resolve(directory, String(valueIn(one, ["openapi"]))),
  );
  const isOwn = (path: string): boolean => files.has(path) && !ofPeers.includes(resolve(files.directory, path));
  for (const path of [...files.paths, ...inDocs].filter((one) => DOCUMENT_FILE.test(one) && isOwn(one))) {
    // Skips a file that is not a valid document. The settings of a generator may have such a name too.
    const document = await readDocument(join(files.directory, path)).catch(() => null);
    if (document !== null) return announced(document, path);
  }
  return null;
}

function announced(document: ApiDocument, title: string): ApiDocument {
  process.stderr.write(`took the requests from ${title}\n`);
  return document;
}
