import { hostOf } from "../../core/host.ts";
import type { StoreEndpoint } from "../store.ts";

/** Builds a store's endpoint from a URL of the form `scheme://host:port`. */
export function tcpEndpoint(text: string, defaultPort: number, usesTls = false): StoreEndpoint {
  const url = new URL(text);
  return {
    address: { host: hostOf(url), port: Number(url.port || defaultPort) },
    isReadable: !usesTls && url.hostname !== "" && !url.searchParams.has("host"),
    checksCertificate: usesTls,
  };
}
