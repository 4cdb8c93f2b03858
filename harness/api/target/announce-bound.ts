/**
 * Announces the maximum cost of a run with `--url` before its first request, and makes the request meter enforce it.
 */

import { warn } from "../../core/warning.ts";
import type { Target } from "../../model/target/target.ts";
import type { Outline } from "../../operations/run/outline.ts";
import { boundText } from "../../operations/run/remote/bound.ts";
import { meterOf } from "../../operations/run/remote/meter.ts";

export function announceBound(target: Target, { bound }: Outline): void {
  const meter = meterOf(target);
  if (meter === undefined || bound === undefined) return;
  meter.bound = bound;
  warn(
    `this run costs ${boundText(bound)}${meter.remote.objectsMax === undefined ? ". For fewer: --max-objects 60" : ""}`,
  );
}
