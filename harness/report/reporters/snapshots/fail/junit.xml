<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemproof check-then-act" tests="37" failures="6" errors="0" skipped="23">
  <testsuite name="scenarios" tests="1" failures="1" errors="0" skipped="0">
    <testcase classname="check-then-act.scenarios" name="duplicates-at-once: Duplicates at once" time="0">
      <failure message="at-most-one-effect, replay-is-identical, once-completed-always-completed"><![CDATA[at-most-one-effect.1: 2 effects of ip70ffa29e-dc88d9a7c6c2b1d4 after 4 attempt(s): duplicates-at-once#1 (201), duplicates-at-once#2 (201), duplicates-at-once#3 (201), duplicates-at-once#4 (201)
expected at most 1 effect(s)
actual 2 effects in the books
0.4326 s to 0.4756 s  duplicates-at-once#1  POST /orders by alice on replica 0  201
0.4326 s to 0.4787 s  duplicates-at-once#2  POST /orders by alice on replica 1  201
0.4818 s to 0.4887 s  duplicates-at-once#3  POST /orders by alice on replica 0  201
0.4892 s to 0.4965 s  duplicates-at-once#4  POST /orders by alice on replica 1  201
debug: node dist/harness/cli/main.js again check-then-act --keep at-most-one-effect.1
replay: node dist/harness/cli/main.js again reports/latest/report.json at-most-one-effect.1
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#at-most-one-effect.1

at-most-one-effect.2: 4 effects of ip70ffa29e-6139a152c48d80d1 after 6 attempt(s): duplicates-at-once#5 (201), duplicates-at-once#6 (201), duplicates-at-once#7 (201), duplicates-at-once#8 (201), duplicates-at-once#9 (201), duplicates-at-once#10 (201)
expected at most 1 effect(s)
actual 4 effects in the books
0.4970 s to 0.5408 s  duplicates-at-once#5  POST /orders by alice on replica 0  201
0.4970 s to 0.5471 s  duplicates-at-once#6  POST /orders by alice on replica 1  201
0.4971 s to 0.5429 s  duplicates-at-once#7  POST /orders by alice on replica 0  201
0.4973 s to 0.5501 s  duplicates-at-once#8  POST /orders by alice on replica 1  201
0.5508 s to 0.5563 s  duplicates-at-once#9  POST /orders by alice on replica 0  201
0.5568 s to 0.5614 s  duplicates-at-once#10  POST /orders by alice on replica 1  201
replay: node dist/harness/cli/main.js again reports/latest/report.json at-most-one-effect.2
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#at-most-one-effect.2

replay-is-identical.1: duplicates-at-once#1 (201) and duplicates-at-once#2 (201) answered one key with another body at /id
expected "8"
actual "9"
0.4326 s to 0.4756 s  duplicates-at-once#1  POST /orders by alice on replica 0  201
0.4326 s to 0.4787 s  duplicates-at-once#2  POST /orders by alice on replica 1  201
debug: node dist/harness/cli/main.js again check-then-act --keep replay-is-identical.1
replay: node dist/harness/cli/main.js again reports/latest/report.json replay-is-identical.1
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#replay-is-identical.1

replay-is-identical.2: duplicates-at-once#5 (201) and duplicates-at-once#6 (201) answered one key with another body at /id
expected "10"
actual "12"
0.4970 s to 0.5408 s  duplicates-at-once#5  POST /orders by alice on replica 0  201
0.4970 s to 0.5471 s  duplicates-at-once#6  POST /orders by alice on replica 1  201
replay: node dist/harness/cli/main.js again reports/latest/report.json replay-is-identical.2
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#replay-is-identical.2

once-completed-always-completed.1: duplicates-at-once#1 (201) had completed the request, and the later duplicates-at-once#3 (201) got another body at /id
expected "8"
actual "9"
0.4326 s to 0.4756 s  duplicates-at-once#1  POST /orders by alice on replica 0  201
0.4818 s to 0.4887 s  duplicates-at-once#3  POST /orders by alice on replica 0  201
debug: node dist/harness/cli/main.js again check-then-act --keep once-completed-always-completed.1
replay: node dist/harness/cli/main.js again reports/latest/report.json once-completed-always-completed.1
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#once-completed-always-completed.1

once-completed-always-completed.2: duplicates-at-once#5 (201) had completed the request, and the later duplicates-at-once#9 (201) got another body at /id
expected "10"
actual "13"
0.4970 s to 0.5408 s  duplicates-at-once#5  POST /orders by alice on replica 0  201
0.5508 s to 0.5563 s  duplicates-at-once#9  POST /orders by alice on replica 0  201
replay: node dist/harness/cli/main.js again reports/latest/report.json once-completed-always-completed.2
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#once-completed-always-completed.2]]></failure>
    </testcase>
  </testsuite>
  <testsuite name="invariants" tests="29" failures="3" errors="0" skipped="20">
    <testcase classname="check-then-act.invariants" name="at-most-one-effect: An operation takes effect at most once, however often it is attempted" time="0">
      <failure message="2 violations: 2 effects of ip70ffa29e-dc88d9a7c6c2b1d4 after 4 attempt(s): duplicates-at-once#1 (201), duplicates-at-once#2 (201), duplicates-at-once#3 (201), duplicates-at-once#4 (201)"><![CDATA[at-most-one-effect.1: 2 effects of ip70ffa29e-dc88d9a7c6c2b1d4 after 4 attempt(s): duplicates-at-once#1 (201), duplicates-at-once#2 (201), duplicates-at-once#3 (201), duplicates-at-once#4 (201)
expected at most 1 effect(s)
actual 2 effects in the books
0.4326 s to 0.4756 s  duplicates-at-once#1  POST /orders by alice on replica 0  201
0.4326 s to 0.4787 s  duplicates-at-once#2  POST /orders by alice on replica 1  201
0.4818 s to 0.4887 s  duplicates-at-once#3  POST /orders by alice on replica 0  201
0.4892 s to 0.4965 s  duplicates-at-once#4  POST /orders by alice on replica 1  201
debug: node dist/harness/cli/main.js again check-then-act --keep at-most-one-effect.1
replay: node dist/harness/cli/main.js again reports/latest/report.json at-most-one-effect.1
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#at-most-one-effect.1

at-most-one-effect.2: 4 effects of ip70ffa29e-6139a152c48d80d1 after 6 attempt(s): duplicates-at-once#5 (201), duplicates-at-once#6 (201), duplicates-at-once#7 (201), duplicates-at-once#8 (201), duplicates-at-once#9 (201), duplicates-at-once#10 (201)
expected at most 1 effect(s)
actual 4 effects in the books
0.4970 s to 0.5408 s  duplicates-at-once#5  POST /orders by alice on replica 0  201
0.4970 s to 0.5471 s  duplicates-at-once#6  POST /orders by alice on replica 1  201
0.4971 s to 0.5429 s  duplicates-at-once#7  POST /orders by alice on replica 0  201
0.4973 s to 0.5501 s  duplicates-at-once#8  POST /orders by alice on replica 1  201
0.5508 s to 0.5563 s  duplicates-at-once#9  POST /orders by alice on replica 0  201
0.5568 s to 0.5614 s  duplicates-at-once#10  POST /orders by alice on replica 1  201
replay: node dist/harness/cli/main.js again reports/latest/report.json at-most-one-effect.2
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#at-most-one-effect.2]]></failure>
    </testcase>
    <testcase classname="check-then-act.invariants" name="acknowledged-effect-exists: An operation that was answered with a success took effect" time="0"/>
    <testcase classname="check-then-act.invariants" name="no-effect-without-acceptance: An operation that was rejected in the end has no effect" time="0">
      <skipped><![CDATA[no operation was rejected in all its attempts]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="effect-matches-answer: The values in the answer to an operation are those of its effect in the books" time="0"/>
    <testcase classname="check-then-act.invariants" name="one-downstream-operation: All calls to the processor for one operation carry the same key, and it is charged at most once" time="0">
      <skipped><![CDATA[the target file names no books (the processor's account)]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="no-blind-reexecution: Between two calls to the processor for one operation it was asked what became of the first" time="0">
      <skipped><![CDATA[the target file names no books (the processor's account)]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="atomic-record-and-effect: At any moment a key's effect is in the books if and only if its record is completed" time="0"/>
    <testcase classname="check-then-act.invariants" name="replay-is-identical: All successes of one key are the same answer: status, body and promised headers" time="0">
      <failure message="2 violations: duplicates-at-once#1 (201) and duplicates-at-once#2 (201) answered one key with another body at /id"><![CDATA[replay-is-identical.1: duplicates-at-once#1 (201) and duplicates-at-once#2 (201) answered one key with another body at /id
expected "8"
actual "9"
0.4326 s to 0.4756 s  duplicates-at-once#1  POST /orders by alice on replica 0  201
0.4326 s to 0.4787 s  duplicates-at-once#2  POST /orders by alice on replica 1  201
debug: node dist/harness/cli/main.js again check-then-act --keep replay-is-identical.1
replay: node dist/harness/cli/main.js again reports/latest/report.json replay-is-identical.1
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#replay-is-identical.1

replay-is-identical.2: duplicates-at-once#5 (201) and duplicates-at-once#6 (201) answered one key with another body at /id
expected "10"
actual "12"
0.4970 s to 0.5408 s  duplicates-at-once#5  POST /orders by alice on replica 0  201
0.4970 s to 0.5471 s  duplicates-at-once#6  POST /orders by alice on replica 1  201
replay: node dist/harness/cli/main.js again reports/latest/report.json replay-is-identical.2
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#replay-is-identical.2]]></failure>
    </testcase>
    <testcase classname="check-then-act.invariants" name="replay-is-marked: A replayed answer carries the promised marker, and a first answer does not" time="0">
      <skipped><![CDATA[no key was answered with a success whose kind is known]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="no-replay-across-mismatch: A request with another payload is refused as a mismatch and learns nothing of the first" time="0">
      <skipped><![CDATA[no key was used with another payload than its owner's]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="equal-requests-replay: Equal requests, however they are spelled, get the answer of the first" time="0">
      <skipped><![CDATA[no finished request was sent again in another spelling]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="every-outcome-field-is-fingerprinted: Changing any one field that affects the outcome, under a used key, is a mismatch" time="0">
      <skipped><![CDATA[no field was changed alone after its request had succeeded]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="scopes-are-isolated: A key used by another caller, endpoint or query is treated as the contract says, and shows no other's answer" time="0">
      <skipped><![CDATA[no key was used again with another caller, endpoint or query]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="distinct-keys-stay-distinct: A key of its own is never taken for another one" time="0"/>
    <testcase classname="check-then-act.invariants" name="missing-key-is-rejected: A request without a key is refused as the contract says" time="0">
      <skipped><![CDATA[no request without a key was answered]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="malformed-key-is-rejected: A request with a malformed key is refused as the contract says" time="0">
      <skipped><![CDATA[no request with a malformed key was answered]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="internal-markers-are-inert: A first request that carries the key layer's internal headers executes like any other" time="0">
      <skipped><![CDATA[no first attempt with internal headers was answered]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="conflict-only-while-in-flight: An attempt is told that its duplicate is in flight only while another attempt may be executing" time="0">
      <skipped><![CDATA[no attempt was told that its duplicate is in flight]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="conflict-invites-retry: A conflict answer carries an honest Retry-After, where the contract asks for one or the target sends one" time="0">
      <skipped><![CDATA[no attempt was told that its duplicate is in flight]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="duplicates-get-a-promised-answer: A duplicate of a request is answered with the request's success or as in flight, and with nothing else" time="0"/>
    <testcase classname="check-then-act.invariants" name="original-survives-rejection: After any rejection under its key the original still gets its answer" time="0">
      <skipped><![CDATA[no original was sent again after a rejection under its key]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="error-policy-is-kept: After a validation error, a decline or a failure before any effect the key is stored or released, as promised" time="0">
      <skipped><![CDATA[no key was used again after an error]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="once-completed-always-completed: Once a completed answer was received, every later attempt within retention gets that answer" time="0">
      <failure message="2 violations: duplicates-at-once#1 (201) had completed the request, and the later duplicates-at-once#3 (201) got another body at /id"><![CDATA[once-completed-always-completed.1: duplicates-at-once#1 (201) had completed the request, and the later duplicates-at-once#3 (201) got another body at /id
expected "8"
actual "9"
0.4326 s to 0.4756 s  duplicates-at-once#1  POST /orders by alice on replica 0  201
0.4818 s to 0.4887 s  duplicates-at-once#3  POST /orders by alice on replica 0  201
debug: node dist/harness/cli/main.js again check-then-act --keep once-completed-always-completed.1
replay: node dist/harness/cli/main.js again reports/latest/report.json once-completed-always-completed.1
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#once-completed-always-completed.1

once-completed-always-completed.2: duplicates-at-once#5 (201) had completed the request, and the later duplicates-at-once#9 (201) got another body at /id
expected "10"
actual "13"
0.4970 s to 0.5408 s  duplicates-at-once#5  POST /orders by alice on replica 0  201
0.5508 s to 0.5563 s  duplicates-at-once#9  POST /orders by alice on replica 0  201
replay: node dist/harness/cli/main.js again reports/latest/report.json once-completed-always-completed.2
rerun: node dist/harness/cli/main.js run targets/zoo/check-then-act --quick --rounds 1 --concurrency 4 --seed 7 --only duplicates-at-once
page: report.html#once-completed-always-completed.2]]></failure>
    </testcase>
    <testcase classname="check-then-act.invariants" name="every-key-resolves: A client that obeys Retry-After reaches a final answer within lease plus margin" time="0">
      <skipped><![CDATA[no client repeated a request until it had a final answer]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="single-takeover: An expired lease is taken over once" time="0">
      <skipped><![CDATA[no lease was seen to be taken over]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="zombie-is-fenced: The old holder of a lease that was taken over can finish nothing when it wakes up" time="0">
      <skipped><![CDATA[no holder of a lease that was taken over was seen to wake up]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="duplicates-cause-no-server-error: No attempt that no fault reaches is answered with a server error or left hanging" time="0"/>
    <testcase classname="check-then-act.invariants" name="unrelated-keys-are-unaffected: While a fault strikes one replica or one operation, a request under a key of its own that it does not reach succeeds" time="0">
      <skipped><![CDATA[no key of its own was used while a fault was at work elsewhere]]></skipped>
    </testcase>
    <testcase classname="check-then-act.invariants" name="retention-is-kept: A key's answer is replayed until its retention ends, and after that the key is treated as promised" time="0">
      <skipped><![CDATA[no key was used late in its retention or after it]]></skipped>
    </testcase>
  </testsuite>
  <testsuite name="summary" tests="7" failures="2" errors="0" skipped="3">
    <testcase classname="check-then-act.summary" name="no duplicate effects" time="0">
      <failure message="found in 1 scenario"><![CDATA[found in 1 scenario]]></failure>
    </testcase>
    <testcase classname="check-then-act.summary" name="no lost effects" time="0">
      <system-out><![CDATA[none found]]></system-out>
    </testcase>
    <testcase classname="check-then-act.summary" name="no wrong responses" time="0">
      <skipped><![CDATA[not checked]]></skipped>
    </testcase>
    <testcase classname="check-then-act.summary" name="no stuck retries" time="0">
      <skipped><![CDATA[not checked]]></skipped>
    </testcase>
    <testcase classname="check-then-act.summary" name="no permanent failures" time="0">
      <skipped><![CDATA[not checked]]></skipped>
    </testcase>
    <testcase classname="check-then-act.summary" name="no broken promises" time="0">
      <failure message="found in 1 scenario: at-most-one-effect, replay-is-identical, once-completed-always-completed"><![CDATA[found in 1 scenario: at-most-one-effect, replay-is-identical, once-completed-always-completed]]></failure>
    </testcase>
    <testcase classname="check-then-act.summary" name="what was watched" time="0">
      <system-out><![CDATA[watched the effects query
keys: 0 operations took effect exactly once, 2 duplicated, 0 lost]]></system-out>
    </testcase>
  </testsuite>
</testsuites>