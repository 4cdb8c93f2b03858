/** The flags that describe a running service without a target file. `chosenTarget` turns them into a target. */

import type { Command } from "commander";
import { collect, several } from "../../api/terminal/repeatable-options.ts";
import { upTo } from "./options.ts";

/** The lowest `--max-objects`. It is enough for the initial requests and one race. */
const OBJECTS_MIN = 10;
const OBJECTS_MAX = 1_000_000_000;

export function addUrlOptions(command: Command): Command {
  return command
    .option("--url <url>", "the URL of a running service (repeatable, one per replica)", several)
    .option("--curl <command>", "a curl command, or @file, instead of --url, --request, --body, and --header")
    .option("--request <line>", "the request to send to --url, such as 'POST /orders'")
    .option("--body <text>", "the request body: JSON, a form, or @file")
    .option("--header <line>", "a request header, such as 'authorization: Bearer …' (repeatable)", collect)
    .option(
      "--other-user <line>",
      "a header that identifies a second user, such as another token (repeatable)",
      collect,
    )
    .option("--other-credential <line>", "a header with a second token of the first user (repeatable)", collect)
    .option("--other-request <line>", "also send a used key and its body to this route, such as 'POST /refunds'")
    .option("--invalid <text>", "JSON fields that make the service refuse the body (default: a zero, or an empty text)")
    .option(
      "--other-query <text>",
      "also send a used key with this query string, such as channel=phone, to test that it gets no replay (default: found by experiment)",
    )
    .option(
      "--success <status>",
      "what marks a success: a list of statuses, or a body field and its value, such as /code=0 (default: 200,201,202,204)",
      several,
    )
    .option(
      "--outcome <pointer>",
      "also send a used key with another value in this body field, such as /amount; none skips this test (repeatable; default: detected)",
      several,
    )
    .option(
      "--volatile <pointer>",
      "a response field that may differ between the first response and a replay (repeatable)",
      several,
    )
    .option(
      "--contract <id>",
      "the API's idempotency contract, from `idemproof list contracts` (default: none, so only harm fails)",
    )
    .option("--effects <line>", "a request that lists the created objects to reveal duplicates, such as 'GET /orders'")
    .option("--responses-only", "let a run without --effects pass, although responses can hide a duplicate")
    .option("--rate-limit <rate>", "the service's rate limit, such as 25/s, 100/m, or 1000/h")
    .option(
      "--max-objects <number>",
      "create at most this many objects in the service at --url",
      upTo(OBJECTS_MAX, OBJECTS_MIN),
    );
}
