/** Reads the OpenAPI documents from which mocks take their responses. */
import { resolve } from "node:path";
import type { TargetFile } from "../model/target/target.ts";

/** Adds the routes of each `openapi` document to the file. `directory` is the folder of the target file. */
export async function withDocuments(file: TargetFile, directory: string): Promise<TargetFile> {
  if (file.dependencies === undefined) return file;
  const dependencies = { ...file.dependencies };
  for (const [name, one] of Object.entries(dependencies)) {
    if (one.openapi === undefined) continue;
    // Import this module only when needed, because its libraries are slow to load.
    const { documentedAt } = await import("./openapi/routes.ts");
    const documented = await documentedAt(resolve(directory, one.openapi));
    // A document names a header, but does not say that the provider drops a repeat.
    const isGuess = documented.key !== undefined && one.key === undefined && one.preset === undefined;
    dependencies[name] = { ...documented, ...(isGuess && { keyConfirmed: false }), ...one };
  }
  return { ...file, dependencies };
}
