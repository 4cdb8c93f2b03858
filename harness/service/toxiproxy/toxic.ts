/** Toxics in the format of Toxiproxy's API. */
import type { Toxic } from "../../model/run/toxic.ts";

interface ApiToxic {
  readonly type: "latency" | "bandwidth" | "slicer" | "slow_close" | "timeout" | "reset_peer" | "limit_data";
  readonly attributes: Readonly<Record<string, number>>;
}

export function apiFormat(toxic: Toxic): ApiToxic {
  switch (toxic.toxic) {
    case "latency":
      return { type: "latency", attributes: { latency: toxic.ms, jitter: toxic.jitterMs } };
    case "bandwidth":
      return { type: "bandwidth", attributes: { rate: toxic.kilobytesPerSecond } };
    case "slicer": {
      const { averageBytes, sizeVariation, delayMicros } = toxic;
      const attributes = { average_size: averageBytes, size_variation: sizeVariation, delay: delayMicros };
      return { type: "slicer", attributes };
    }
    case "slow-close":
      return { type: "slow_close", attributes: { delay: toxic.ms } };
    case "timeout":
      return { type: "timeout", attributes: { timeout: toxic.ms } };
    case "reset-peer":
      return { type: "reset_peer", attributes: { timeout: toxic.ms } };
    case "limit-data":
      return { type: "limit_data", attributes: { bytes: toxic.bytes } };
  }
}
