/** The targets with which `init` starts the service and sends its requests. */
import { Failure } from "../../core/fail.ts";
import type { Written } from "../../http/samples/sample.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import type { Given } from "./proposal.ts";

/** The settings of a partial target file that affect how the service is started or called. */
const USED_KEYS = ["processor", "dependencies", "http2", "redact"];

/** A target for starting the service without testing a request. */
export function bareTarget(given: Given): DescribedTarget {
  return targetOf(given, { operations: { request: { request: { method: "POST", path: "/" } } } });
}

export function journeyTarget(given: Given): DescribedTarget {
  return targetOf(given, { journeys: given.journeys }, "journeys");
}

/** Throws a `usage` failure if the result is not a valid target file. */
export function targetOf(given: Given, requests: Written, section?: string): DescribedTarget {
  const { name, place, own = {}, directory = process.cwd() } = given;
  const written = {
    ...Object.fromEntries(Object.entries(own).filter(([one]) => USED_KEYS.includes(one))),
    name,
    ...place,
    ...((given.isInstalled || given.shortReadyMs) && {
      start: {
        ...mapIn(place, ["start"]),
        ...(given.isInstalled && { install: undefined, built: undefined }),
        ...(given.shortReadyMs && { readyMs: given.shortReadyMs }),
      },
    }),
    ...requests,
  };
  const failureOf = (mistakes: readonly { readonly message: string }[]): Failure => {
    const lines = mistakes.map(({ message }) => `  ${message}`);
    return new Failure("usage", `this does not describe a target:\n${lines.join("\n")}`);
  };
  return parseTarget(
    written,
    directory,
    failureOf,
    section === "deliveries" || section === "journeys" ? section : undefined,
  );
}
