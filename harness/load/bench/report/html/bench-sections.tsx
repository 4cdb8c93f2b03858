/** The figures of one target in a bench, below the first screen. */
import type { VNode } from "preact";
import { List } from "../../../../report/reporters/html/lists.tsx";
import { Figures, sentence } from "../../../../report/reporters/html/page-parts.tsx";
import { widthOf } from "../../../report/charts/text-width.ts";
import { NOTHING } from "../../../report/load-words.ts";
import { QUANTILES } from "../../../report/measurement.ts";
import type { BenchReport, BenchTarget } from "../bench-report.ts";
import { percentText, shedShareOf } from "../bench-shed.ts";
import { differenceText, measuredIn } from "../bench-words.ts";
import {
  againNotes,
  asideNotes,
  costTable,
  countedText,
  hasDifference,
  LATENCY_HEAD,
  latencyRow,
  quantileCells,
  unmeasuredNotes,
} from "../class-tables.ts";
import { cleanupTable, cleanupText } from "../cleanup-words.ts";
import { priceRemarks, priceTable, priceText } from "../price-words.ts";
import type { Projection } from "../storage-report.ts";
import {
  bytesText,
  projectionTable,
  recordText,
  sizeTable,
  storageRemarks,
  volumeAndOptionsText,
} from "../storage-words.ts";
import { BenchLatencyChart, BenchRateChart } from "./bench-charts.tsx";

export interface SectionProps {
  readonly target: BenchTarget;
  /** Suffixes that make the HTML ids and the titles unique per target. Both are empty if the bench has one target. */
  readonly idEnd: string;
  readonly titleEnd: string;
}

export function OverTime({ target, idEnd, titleEnd }: SectionProps): VNode | null {
  const { timeline = [] } = target;
  if (timeline.length === 0) return null;
  return (
    <section id={`time${idEnd}`}>
      <h2>{`Rate and latency over time${titleEnd}`}</h2>
      <p>
        A steady run has level lines. If the achieved rate stays below the offered rate, the service did not keep up.
      </p>
      <div class="next half">
        <div>
          <h3>Requests per second</h3>
          <BenchRateChart timeline={timeline} />
        </div>
        <div>
          <h3>Latency of a first use</h3>
          <BenchLatencyChart target={target} />
        </div>
      </div>
    </section>
  );
}

export function Latencies({ target, idEnd, titleEnd }: SectionProps): VNode {
  const classes = measuredIn(target.classes);
  const latencies = [
    LATENCY_HEAD.toSpliced(2, 0, "shed"),
    ...classes.map((one) =>
      latencyRow(one).toSpliced(2, 0, one.shed === undefined ? NOTHING : percentText(shedShareOf(one))),
    ),
  ];
  const differences = [
    [`difference to ${target.comparedWith}, with 95 % interval`, ...QUANTILES],
    ...classes.filter(hasDifference).map((one) => [one.class, ...quantileCells(one, differenceText)]),
  ];
  return (
    <section id={`latency${idEnd}`}>
      <h2>{`Latency by class of request${titleEnd}`}</h2>
      <p>Milliseconds from the planned start of a request to the end of its response. A p99.9 needs 10,000 samples.</p>
      <Figures label={`Latencies${titleEnd}`} table={latencies} />
      <Figures label={`Differences${titleEnd}`} table={differences} />
      <List look="notes" items={[...asideNotes(target), ...unmeasuredNotes(target), ...againNotes(target)]} />
    </section>
  );
}

export function Costs({ target, idEnd, titleEnd }: SectionProps): VNode {
  const [costs, { price }] = [costTable(target), target];
  return (
    <section id={`database${idEnd}`}>
      <h2>{`What one request costs the database${titleEnd}`}</h2>
      {costs.length > 0 && <p>{sentence(countedText(target))}</p>}
      <Figures label={`Costs${titleEnd}`} table={costs} />
      {price && (
        <>
          <p class="after soft">{sentence(`the statements of ${priceText(price)}`)}</p>
          <Figures label={`Price of a key${titleEnd}`} table={priceTable(price)} />
        </>
      )}
      <List look="notes" items={[target.costsNote ?? [], priceRemarks(target)].flat()} />
    </section>
  );
}

export function Disk({ target, idEnd, titleEnd, volume }: SectionProps & Pick<BenchReport, "volume">): VNode {
  const { storage, storageNote, cleanup, cleanupNote } = target;
  return (
    <section id={`disk${idEnd}`}>
      <h2>{`Disk space for keys${titleEnd}`}</h2>
      <p>{storage === null ? storageNote : sentence(volumeAndOptionsText(volume))}</p>
      {storage !== null && (
        <>
          {storage.projections.map((projection) => (
            <DiskBar key={projection.answer} projection={projection} />
          ))}
          <Figures label={`Projected size${titleEnd}`} table={projectionTable(storage)} />
          <p class="after soft">{sentence(recordText(storage))}</p>
          <Figures label={`Size of a record${titleEnd}`} table={sizeTable(storage)} />
          <List look="notes" items={storageRemarks(storage).map(sentence)} />
        </>
      )}
      {(cleanup !== null || cleanupNote !== null) && (
        <>
          <h3 class="after">Cleanup of expired records</h3>
          <p class="soft">{cleanup === null ? cleanupNote : sentence(cleanupText(cleanup))}</p>
          <Figures label={`Cleanup${titleEnd}`} table={cleanupTable([target])} />
        </>
      )}
    </section>
  );
}

const BAR_WIDTH = 780;

/** Shown only on wide screens. The table below it has the same figures. */
function DiskBar({ projection }: { projection: Projection }): VNode {
  const { answer, tableBytes, indexBytes, bloatBytes, plateauBytes, naiveBytes } = projection;
  const x = (bytes: number): number => Math.round((bytes / Math.max(1, plateauBytes, naiveBytes)) * BAR_WIDTH);
  const parts = [
    { name: "table", from: 0, bytes: tableBytes },
    { name: "indexes", from: tableBytes, bytes: indexBytes },
    { name: "bloat", from: tableBytes + indexBytes, bytes: bloatBytes },
  ].map((part) => ({ ...part, text: `${part.name} ${bytesText(part.bytes)}` }));
  const isLeft = x(naiveBytes) < BAR_WIDTH / 2;
  return (
    <div class="stack">
      <h3>{`With ${answer} responses: ${bytesText(plateauBytes)}`}</h3>
      <svg class="pic wide-pic" viewBox={`0 0 ${BAR_WIDTH} 54`} role="img">
        <title>{parts.map(({ text }) => text).join(", ")}</title>
        {parts.map(({ name, from, bytes, text }) => (
          <g key={name} transform={`translate(${x(from)} 6)`}>
            <rect class={`part ${name}`} width={Math.max(0, x(bytes) - 2)} height={26} />
            <text x={8} y={18}>
              {widthOf(text) + 12 < x(bytes) ? text : ""}
            </text>
          </g>
        ))}
        <path class="naive" d={`M${x(naiveBytes)} 28V50`} />
        <text x={x(naiveBytes) + (isLeft ? 6 : -6)} y={49} class="s" text-anchor={isLeft ? "start" : "end"}>
          {`the response bodies alone: ${bytesText(naiveBytes)}`}
        </text>
      </svg>
    </div>
  );
}
