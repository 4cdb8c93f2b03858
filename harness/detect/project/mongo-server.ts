/** Idemproof has no MongoDB of its own. So `init` proposes the command that starts one, with its data in `${scratch}`. */
import { isInstalled, sqlKindOf } from "./stack.ts";

const PORT = "${sharedPort.mongodb}";

export const MONGO = {
  /** Below `start.beside`. */
  name: "mongodb",
  port: PORT,
  url: `mongodb://127.0.0.1:${PORT}/app`,
  /** The files that the server writes even if no service uses it. */
  ownFiles: /\/mongodb\/(?!app\/)/,
  command: `mkdir -p \${scratch}/mongodb && exec mongod --dbpath \${scratch}/mongodb --directoryperdb --bind_ip 127.0.0.1 --port ${PORT} --nounixsocket --quiet`,
  note: "the service uses MongoDB, so start.beside starts an empty one, without transactions. Idemproof does not watch it: a run sees effects there only through `effects`",
};

/** A service that also has SQL may work without its MongoDB. */
export function needsMongo(libraries: string): boolean {
  const hasDriver = /mongo|\b(motor|beanie)\b/i.test(libraries);
  return hasDriver && (sqlKindOf(libraries) === null || isInstalled("mongod"));
}

/** `name`: a variable with its address. */
export function missingMongo(name: string): string | undefined {
  if (isInstalled("mongod")) return undefined;
  return `the service reads the address of MongoDB from ${name}, and Idemproof includes no MongoDB: put mongod on your PATH, and init starts an empty one. Or name a server for tests, with --env ${name}=<its address> --allow <host:port> --skip-database-check`;
}
