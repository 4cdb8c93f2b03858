# For each row of docs/reference/exit-codes.md, the names of the tests that assert its code. exit-codes.test.ts checks this map.
"The run passes, even if cells have `–` or your test misses some routes":
  - "cells that were left out, and a route that no test reaches, do not prevent a pass"
  - "its repaired twin passes, once the snapshot lists the routes that do not replay"
"`--against` or `--since` selects no route":
  - "a change of the README starts no service, also after an earlier run"
"`--against` finds only what the merge base has too":
  - "an old failure and an old question do not block, and nothing of the user's changes"
"All failures are saved as known":
  - "after `accept all`, the same failure passes, and another one with the same harm fails"
"`again` finds the failure fixed":
  - "a failure stays open until its replay passes, and its files stay after that"
  - "a replay against a repaired target passes"
"`bench` or `load` finds no harm, and misses none of your thresholds":
  - "writes its history, its figures, and its plots"
  - "passes a correct service that queues under overload"
"`detect` finishes, even if the service differs from its contract":
  - "detect reports differences from the contract without failing"
"Ctrl-C ends `serve`":
  - "Ctrl-C is the normal end of serve"
"`run`, `init --run`, `explore`, `fuzz`, `bench`, `load`, or `client` finds a failure":
  - "five defects fail, each in the trial that is made for it"
  - "init --run reaches a failure with one start and one recording, before the clean plays of a sign-in"
  - "explore finds a race in an early interleaving, repeats it, and replay runs exactly that one"
  - "fuzz shrinks a failure to numbered steps, which check and replay show again"
  - "a bench without a rate fails a route that takes effect twice"
  - "counts each repeated charge, with evidence that check judges alike"
  - "a lost key fails the run, and the stored history gives the same report unless it is damaged"
"A repeat takes effect on a route that was saved as safe":
  - "a route that was safe fails when it runs again, also in an update and from the history alone"
"The service repeats a payment at a mock with `ignoresKeys: true`":
  - "a payment that is repeated at a provider that ignores keys fails the run"
"`again` reproduces the failure":
  - "a failure stays open until its replay passes, and its files stay after that"
  - "a violation of check-then-act shows again, with the plans of the run, and every repeat writes a report"
"`merge` reads a failed shard, or one service in `matrix` fails":
  - "a later pass never hides an earlier failure, and --known of the shards still accepts it"
  - "a correct target, a broken one, and one that does not start stand in one table"
"Ctrl-C ends a failed `run --keep`":
  - "--keep leaves the databases and replicas of a failed run running until Ctrl-C, and the verdict decides"
"An option, the target file, or the file of known failures is wrong or missing":
  - "run %j is a usage error in plain words"
  - "a target file with %s is refused in a few lines"
  - "after `accept all`, the same failure passes, and another one with the same harm fails"
  - "a misspelt field in a short known file is an error, because it would accept too much"
"`--route` matches no route":
  - "a --route that matches nothing stops the run, and lists the routes"
"You name no target, and there is no `target.yaml`":
  - "a bare %s without a target file exits with 2, and names init and the reference"
"A migration fails, or the service does not start":
  - "a failed migration stops the run with its log"
  - "a service that does not start behind the store proxy gets the line that makes it pass"
"`start.migrate` omits one of your migrations, or the file in `start.built` is outdated and no command builds it":
  - "a run stops before it would test an old schema or an old build"
"The service fails when Idemproof watches its tables, and works otherwise":
  - "a service that fails only while its tables are watched is not blamed"
"Your smoke test fails, hangs, sends nothing, or exceeds a size limit":
  - "a test that %s ends its journey with 2 and its output"
  - "a test that %s ends init with its output, and the file stays"
  - "a test that exceeds a size limit stops the run"
"An operation keeps failing before any fault is injected":
  - "an operation that works only %i times stops the run"
"Your service deletes an operation's rows when it restarts":
  - "a table that a restart empties is a mistake of the setup"
"A query under `rules` returns a row before the first request":
  - "on SQLite a rule alone fails a service whose retries overdraw, and passes its twin"
"The sandbox is unavailable, and your project has the address of a real server":
  - "without a sandbox, a run names what is at risk and starts nothing"
"`init` cannot complete the target file, finds no route to test, or needs `--yes`":
  - "init alone shows its plan, signs up, and writes a file that passes without a value of .env"
  - "a failure leaves a draft that names the fix, and init completes the edited draft"
  - "init stops if the test only reads"
"`merge` gets a shard twice, or a shard of another run":
  - "shards add up to the unsharded run, and merge notices one that is missing, copied, or foreign"
"A service of `matrix` does not start, and no other one fails":
  - "operations without a watched effect pass only with `undecided: warn`, also in a matrix"
"A question about a journey is unanswered":
  - "a new route that calls a provider again is a question, which an update does not answer"
  - "a repeated call is a question while its mock has neither `key` nor `ignoresKeys`"
"`--against` finds an incomplete repair, or cannot compare a finding":
  - "a guard that loses a race is a question, and its `accept` command lets the next run pass"
  - "a finding is inconclusive if the base does not start, and the output says why"
"During a trial, the service makes a call that its mock does not describe":
  - "a call that only a trial makes, and that no mock describes, is inconclusive"
"The sandbox blocks a call or a write of the running service":
  - "a call that is blocked during a request prevents a pass, until the file ignores it"
"A planned trial could not run, or your test no longer reaches a saved route":
  - "the repaired routes pass beside an unreached trial, and a route of the snapshot that the test no longer sends"
  - "a route that never plays clean is not tested, and prevents a pass"
"In `run`, an in-process suite sends no successful writing request":
  - "a suite whose writes are all refused gets a message with the refusal"
"The service responds differently than in an in-process suite, and you have not accepted that":
  - "its repaired twin passes, once the snapshot lists the routes that do not replay"
"A run that should judge effects sees none of an operation":
  - "operations without a watched effect pass only with `undecided: warn`, also in a matrix"
"The service needs MySQL, Redis, or RabbitMQ, and that server is not installed":
  - "a target that names MySQL is skipped with a clear reason if none is installed"
  - "is skipped with a clear reason if no Redis is installed"
  - "a target that names RabbitMQ is skipped with a clear reason if none is installed"
"`--budget` ends before `run`, `explore`, or `fuzz` has finished its required tests":
  - "a run whose budget is spent before its first scenario is inconclusive, and names what it left out"
  - "a history that ends before the minimum of interleavings is inconclusive, and says why"
  - "a budget that ends before the first sequence gives no pass"
"`again` cannot repeat an open failure, for example because its operation has changed in the target file":
  - "`again` cannot tell after the target file has changed"
  - "one inconclusive repeat keeps a replay from passing"
"`merge` lacks a shard, or the worst result of `matrix` is inconclusive":
  - "shards add up to the unsharded run, and merge notices one that is missing, copied, or foreign"
  - "operations without a watched effect pass only with `undecided: warn`, also in a matrix"
"`bench` cannot decide a threshold, or `load` cannot see all effects":
  - "exits with 4 if only a threshold is missed, and with 3 if its result is unknown"
  - "does not take one page of the effects for lost operations"
"`bench` or `load` finds no harm, but misses a threshold":
  - "exits with 4 if only a threshold is missed, and with 3 if its result is unknown"
  - "exits with 4 if shed load misses a threshold"
"`bench --against` finds that a key costs more than on the merge base":
  - "a pull request whose key costs one more statement exits with 4"
"Under `load`, the service sustains no rate that was tried, or does not recover":
  - "a service that sustains no rate, or stays down, gets the exit code of a missed threshold"
"Idemproof itself has a bug":
  - "%s exits with 5, hides secrets, keeps the history, and leaves nothing"
"Ctrl-C or SIGTERM interrupts a run":
  - "by %s during a run keeps its history, judges it, and exits with 130"
"Node.js runs out of heap":
  - "a shell reports the abort of a Node.js whose heap is full"
