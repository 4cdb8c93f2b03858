/** Which run this report is about, and the command that repeats it. */

import type { VNode } from "preact";
import { commandAgain } from "../../../model/run/command-again.ts";
import { hasContract } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { Facts, type NamedFacts } from "./lists.tsx";

export function RunFooter({ report }: { report: Report }): VNode {
  const { target, startedAt, durationMs, attempts, seed, contract, command, version } = report;
  const facts = {
    Target: target,
    Run: `${startedAt}, ${(durationMs / 1000).toFixed(1)} s, ${attempts} requests, seed ${seed}`,
    Contract: hasContract(report) && contract,
  };
  return <Footer facts={facts} command={command && !report.explores ? commandAgain(report) : ""} version={version} />;
}

export function Footer({ facts, command, version }: { facts: NamedFacts; command: string; version: string }): VNode {
  const again = command && <code>{command}</code>;
  return (
    <footer>
      <Facts facts={{ ...facts, Again: again, "Made by": `Idemproof ${version}` }} look="" />
    </footer>
  );
}
