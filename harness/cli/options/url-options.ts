/** The flags that describe a running service without a target file. `chosenTarget` turns them into a target. */

import type { Command } from "commander";
import { collect, several } from "../../terminal/repeatable-options.ts";
import { upTo } from "./options.ts";

/** Enough for the first requests and one race. */
const OBJECTS_MIN = 10;
const OBJECTS_MAX = 1_000_000_000;

export function addUrlOptions(command: Command): Command {
  return command
    .option(
      "--url <url>",
      "test a running service without a target file (repeatable, one URL for each replica)",
      several,
    )
    .option("--curl <command>", "a curl command, or @file, instead of --url, --request, --body, and --header")
    .option("--request <line>", "with --url: method and path, such as 'POST /orders'")
    .option("--body <text>", "with --url: the body, such as JSON or a form, or @file to read it from a file")
    .option("--header <line>", "with --url: a header that identifies the user, 'name: value' (repeatable)", collect)
    .option("--success <status>", "with --url: statuses that acknowledge the operation (default: 200,201,202)", several)
    .option(
      "--outcome <pointer>",
      "with --url: fields in which another value makes another request, such as /amount, or none (repeatable; default: found by experiment)",
      several,
    )
    .option(
      "--contract <id>",
      "with --url: the contract that the service must keep; neutral checks only for harm (default: strict, and the report names the best fit)",
    )
    .option("--effects <line>", "with --url: the list that shows what the request creates, such as 'GET /orders'")
    .option("--rate-limit <rate>", "the rate limit of a running service, such as 25/s, 100/m, or 1000/h")
    .option("--max-objects <number>", "with --url: create at most this many objects", upTo(OBJECTS_MAX, OBJECTS_MIN));
}
