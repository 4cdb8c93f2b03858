/** The initial definitions of a broker: its virtual hosts, and the default user `guest`. */
import { createHash } from "node:crypto";

const USER = "guest";
const SALT = Buffer.alloc(4);

export function definitionsOf(virtualHosts: readonly string[]): string {
  return JSON.stringify({
    users: [
      {
        name: USER,
        password_hash: passwordHash(USER),
        hashing_algorithm: "rabbit_password_hashing_sha256",
        tags: ["administrator"],
      },
    ],
    vhosts: virtualHosts.map((name) => ({ name })),
    permissions: virtualHosts.map((vhost) => ({ user: USER, vhost, configure: ".*", write: ".*", read: ".*" })),
  });
}

/** Hashes a password in RabbitMQ's format: the salt, followed by the hash of the salt and the password. */
function passwordHash(password: string): string {
  const hash = createHash("sha256").update(SALT).update(password).digest();
  return Buffer.concat([SALT, hash]).toString("base64");
}
