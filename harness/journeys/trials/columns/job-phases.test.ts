import { expect, test, vi } from "vitest";
import type { JourneyRoute } from "../journey-route.ts";
import { FOR_JOBS, forJobsToo } from "./job-phases.ts";
import { PHASES } from "./list.ts";
import type { ListedPhase } from "./listed-phase.ts";

async function played(title: string, job?: object) {
  const [play, candidates] = [vi.fn(), { settle: vi.fn(), leaveOpen: vi.fn() }];
  const phase = forJobsToo({ ...(PHASES.find((one) => one.title === title) as ListedPhase), play });
  await phase.play({ request: { job }, run: { candidates } } as unknown as JourneyRoute, {} as never, []);
  return { play, ...candidates };
}

test("each phase for jobs exists", () => {
  expect(PHASES.map(({ title }) => title)).toEqual(expect.arrayContaining([...FOR_JOBS]));
});

test("job-has-no-client: a job gets kills, but only a request gets other users", async () => {
  expect((await played("kills", {})).play).toHaveBeenCalled();
  expect((await played("other users")).play).toHaveBeenCalled();
  const { play, settle } = await played("other users", {});
  expect(play).not.toHaveBeenCalled();
  expect(JSON.stringify(settle.mock.calls)).toContain("job-has-no-client");
});

test("a job in a single process earns no tick for two runs at once", async () => {
  const { play, leaveOpen } = await played("bursts", { isAlone: true });
  expect(play).not.toHaveBeenCalled();
  expect(leaveOpen).toHaveBeenCalled();
});
