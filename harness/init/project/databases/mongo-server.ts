/**
 * Proposes the command that starts a MongoDB server with its data in `${scratch}`, because Idemproof does not include
 * MongoDB.
 */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { isInstalled, sqlKindOf } from "../stacks/stack.ts";

const PORT = "${sharedPort.mongodb}";

const FOLDER = "mkdir -p ${scratch}/mongodb";
const SERVER = `exec mongod --dbpath \${scratch}/mongodb --directoryperdb --bind_ip 127.0.0.1 --port ${PORT} --nounixsocket --quiet`;
const TRANSACTION =
  /\b(start|with)_?(session|transaction)\(|\b(connection|conn|db)\.transaction\(|MongoTransactionManager|\breplicaSet\b/i;
/**
 * A script that initiates a replica set, retrying for 60 s. mongod has no option for this, and comes without a client.
 */
const INITIATE = `// Sends { replSetInitiate: 1 } to mongod, because only a replica set has transactions.
const fields = "\\x10replSetInitiate\\0\\x01\\0\\0\\0\\x02$db\\0\\x06\\0\\0\\0admin\\0\\0";
const message = Buffer.concat([Buffer.alloc(25), Buffer.from(fields)]);
message.writeInt32LE(message.length, 0);
message.writeInt32LE(2013, 12); // OP_MSG
message.writeInt32LE(fields.length + 4, 21);
(function send(tries) {
  const socket = require("node:net").connect(Number(process.argv[2]), "127.0.0.1", () => socket.write(message));
  socket.on("data", () => socket.end()).on("error", () => tries > 0 && setTimeout(send, 100, tries - 1));
})(600);
`;

export const MONGO = {
  /** The server's name below `start.beside`. */
  name: "mongodb",
  port: PORT,
  url: `mongodb://127.0.0.1:${PORT}/app`,
  /** Matches the files that mongod writes even if no service uses it. */
  ownFiles: /\/mongodb\/(?!app\/)/,
  note: "the service uses MongoDB, so start.beside starts an empty one. Idemproof does not watch it: a run sees effects there only through `effects`",
};

/** Starts a single-node replica set only if the code uses transactions, because a replica set starts more slowly. */
export function mongoServer(files: ProjectFiles): {
  readonly command: string;
  readonly files?: Readonly<Record<string, string>>;
} {
  if (!files.find(TRANSACTION)) return { command: `${FOLDER} && ${SERVER}` };
  return {
    command: `${FOLDER} && { NODE_OPTIONS= node \${files}/replica-set.cjs ${PORT} & ${SERVER} --replSet rs0; }`,
    files: { "replica-set.cjs": INITIATE },
  };
}

/**
 * Whether to start MongoDB. A service that also uses SQL may work without it, so it gets MongoDB only if mongod is
 * installed.
 */
export function needsMongo(libraries: string): boolean {
  const hasDriver = /mongo|\b(motor|beanie)\b/i.test(libraries);
  return hasDriver && (sqlKindOf(libraries) === null || isInstalled("mongod"));
}

/** Returns an error message if mongod is not installed. `name` is a variable with the MongoDB address. */
export function missingMongo(name: string): string | undefined {
  if (isInstalled("mongod")) return undefined;
  return `the service reads the address of MongoDB from ${name}, and Idemproof includes no MongoDB: put mongod on your PATH, and init starts an empty one. Or name a server for tests, with --env ${name}=<its address> --allow <host:port> --skip-database-check`;
}
