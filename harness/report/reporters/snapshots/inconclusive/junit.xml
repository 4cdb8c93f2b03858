<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemproof reference" tests="41" failures="0" errors="16" skipped="12">
  <testsuite name="scenarios" tests="6" failures="0" errors="6" skipped="0">
    <testcase classname="reference.scenarios" name="equal-spellings: Equal spellings" time="0">
      <error message="at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end" type="inconclusive"><![CDATA[at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.scenarios" name="duplicates-at-once: Duplicates at once" time="0">
      <error message="at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end" type="inconclusive"><![CDATA[at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.scenarios" name="each-write-refused: Each write and each commit refused in turn" time="0">
      <error message="the scenario was not played to its end; at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end" type="inconclusive"><![CDATA[the scenario was not played to its end; at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.scenarios" name="fault-after-claim: Faults between claim and execution" time="0">
      <error message="the scenario was not played to its end; at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end" type="inconclusive"><![CDATA[the scenario was not played to its end; at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.scenarios" name="retry-while-in-flight: Retry while in flight" time="0">
      <error message="the scenario was not played to its end; at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end" type="inconclusive"><![CDATA[the scenario was not played to its end; at-most-one-effect: the books were never read to the end; acknowledged-effect-exists: the books were never read to the end; no-effect-without-acceptance: the books were never read to the end; effect-matches-answer: the books were never read to the end; one-downstream-operation: the books were never read to the end; no-blind-reexecution: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.run" name="the whole run" time="1">
      <error message="the history ends before the run does" type="inconclusive"><![CDATA[the history ends before the run does]]></error>
    </testcase>
  </testsuite>
  <testsuite name="invariants" tests="29" failures="0" errors="6" skipped="11">
    <testcase classname="reference.invariants" name="at-most-one-effect: An operation takes effect at most once, however often it is attempted" time="0">
      <error message="the books were never read to the end" type="inconclusive"><![CDATA[the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.invariants" name="acknowledged-effect-exists: An operation that was answered with a success took effect" time="0">
      <error message="the books were never read to the end" type="inconclusive"><![CDATA[the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.invariants" name="no-effect-without-acceptance: An operation that was rejected in the end has no effect" time="0">
      <error message="the books were never read to the end" type="inconclusive"><![CDATA[the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.invariants" name="effect-matches-answer: The values in the answer to an operation are those of its effect in the books" time="0">
      <error message="the books were never read to the end" type="inconclusive"><![CDATA[the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.invariants" name="one-downstream-operation: All calls to the processor for one operation carry the same key, and it is charged at most once" time="0">
      <error message="the books were never read to the end" type="inconclusive"><![CDATA[the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.invariants" name="no-blind-reexecution: Between two calls to the processor for one operation it was asked what became of the first" time="0">
      <error message="the books were never read to the end" type="inconclusive"><![CDATA[the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.invariants" name="atomic-record-and-effect: At any moment a key's effect is in the books if and only if its record is completed" time="0"/>
    <testcase classname="reference.invariants" name="replay-is-identical: All successes of one key are the same answer: status, body and promised headers" time="0"/>
    <testcase classname="reference.invariants" name="replay-is-marked: A replayed answer carries the promised marker, and a first answer does not" time="0"/>
    <testcase classname="reference.invariants" name="no-replay-across-mismatch: A request with another payload is refused as a mismatch and learns nothing of the first" time="0">
      <skipped><![CDATA[no key was used with another payload than its owner's]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="equal-requests-replay: Equal requests, however they are spelled, get the answer of the first" time="0"/>
    <testcase classname="reference.invariants" name="every-outcome-field-is-fingerprinted: Changing any one field that affects the outcome, under a used key, is a mismatch" time="0">
      <skipped><![CDATA[no field was changed alone after its request had succeeded]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="scopes-are-isolated: A key used by another caller, endpoint or query is treated as the contract says, and shows no other's answer" time="0">
      <skipped><![CDATA[no key was used again with another caller, endpoint or query]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="distinct-keys-stay-distinct: A key of its own is never taken for another one" time="0"/>
    <testcase classname="reference.invariants" name="missing-key-is-rejected: A request without a key is refused as the contract says" time="0">
      <skipped><![CDATA[no request without a key was answered]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="malformed-key-is-rejected: A request with a malformed key is refused as the contract says" time="0">
      <skipped><![CDATA[no request with a malformed key was answered]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="internal-markers-are-inert: A first request that carries the key layer's internal headers executes like any other" time="0">
      <skipped><![CDATA[no first attempt with internal headers was answered]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="conflict-only-while-in-flight: An attempt is told that its duplicate is in flight only while another attempt may be executing" time="0"/>
    <testcase classname="reference.invariants" name="conflict-invites-retry: A conflict answer carries an honest Retry-After, where the contract asks for one or the target sends one" time="0"/>
    <testcase classname="reference.invariants" name="duplicates-get-a-promised-answer: A duplicate of a request is answered with the request's success or as in flight, and with nothing else" time="0"/>
    <testcase classname="reference.invariants" name="original-survives-rejection: After any rejection under its key the original still gets its answer" time="0"/>
    <testcase classname="reference.invariants" name="error-policy-is-kept: After a validation error, a decline or a failure before any effect the key is stored or released, as promised" time="0">
      <skipped><![CDATA[no key was used again after an error]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="once-completed-always-completed: Once a completed answer was received, every later attempt within retention gets that answer" time="0"/>
    <testcase classname="reference.invariants" name="every-key-resolves: A client that obeys Retry-After reaches a final answer within lease plus margin" time="0"/>
    <testcase classname="reference.invariants" name="single-takeover: An expired lease is taken over once" time="0">
      <skipped><![CDATA[no lease was seen to be taken over]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="zombie-is-fenced: The old holder of a lease that was taken over can finish nothing when it wakes up" time="0">
      <skipped><![CDATA[no holder of a lease that was taken over was seen to wake up]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="duplicates-cause-no-server-error: No attempt that no fault reaches is answered with a server error or left hanging" time="0"/>
    <testcase classname="reference.invariants" name="unrelated-keys-are-unaffected: While a fault strikes one replica or one operation, a request under a key of its own that it does not reach succeeds" time="0">
      <skipped><![CDATA[no key of its own was used while a fault was at work elsewhere]]></skipped>
    </testcase>
    <testcase classname="reference.invariants" name="retention-is-kept: A key's answer is replayed until its retention ends, and after that the key is treated as promised" time="0">
      <skipped><![CDATA[no key was used late in its retention or after it]]></skipped>
    </testcase>
  </testsuite>
  <testsuite name="summary" tests="6" failures="0" errors="4" skipped="1">
    <testcase classname="reference.summary" name="no duplicate effects" time="0">
      <error message="not decided: the books were never read to the end" type="inconclusive"><![CDATA[not decided: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.summary" name="no lost effects" time="0">
      <error message="not decided: the books were never read to the end" type="inconclusive"><![CDATA[not decided: the books were never read to the end]]></error>
    </testcase>
    <testcase classname="reference.summary" name="no wrong responses" time="0">
      <skipped><![CDATA[not checked]]></skipped>
    </testcase>
    <testcase classname="reference.summary" name="no stuck retries" time="0">
      <error message="not decided: the history ends before the run does" type="inconclusive"><![CDATA[not decided: the history ends before the run does]]></error>
    </testcase>
    <testcase classname="reference.summary" name="no permanent failures" time="0">
      <error message="not decided: the history ends before the run does" type="inconclusive"><![CDATA[not decided: the history ends before the run does]]></error>
    </testcase>
    <testcase classname="reference.summary" name="what was watched" time="0">
      <system-out><![CDATA[watched calls to processor; the effects query
keys: not reconciled: the books were never read to the end]]></system-out>
    </testcase>
  </testsuite>
</testsuites>