import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import { abandonedNotes } from "./abandoned-keys.ts";

const notes = (leaseMs: Contract["leaseMs"], last: number) =>
  abandonedNotes(
    new HistorySketch()
      .contract({ leaseMs })
      .attempt({ persistent: true }, 0, 10, answer(500))
      .attempt({ persistent: true }, 4_000, 4_010, answer(last))
      .build(),
  );

test("keys without a final response are noted where no lease is documented", () => {
  expect(notes("undocumented", 409)).toEqual([
    "tested: 1 key had no final response when the clients stopped after up to 4.0 s, such as a2 (409). The target file does not say how long that may take, so this is not decided. To decide it, set patienceMs to the time that your clients wait",
  ]);
  expect(notes("undocumented", 201)).toEqual([]);
  expect(notes(1_000, 409)).toEqual([]);
});

test("the target file is not blamed if the run ended the scenario early", () => {
  const history = new HistorySketch()
    .contract({ leaseMs: "undocumented" })
    .attempt({ persistent: true }, 0, 10, answer(500))
    .build();
  const cut = Object.create(history, { scenario: { value: { ...history.scenario, isCutShort: true } } });
  expect(abandonedNotes(cut)).toEqual([
    expect.stringMatching(/The run ended this scenario early, so this is not decided$/),
  ]);
});
