/** Extra CSS for the HTML reports of `bench` and `load`. As in report.html, red is used only for harm. */
export const CHART_STYLE = `h1 { -webkit-line-clamp: 4; }
.verdict.missed svg, .verdict.interrupted svg, .verdict.shard svg { fill: var(--fault); }
.next.charts { grid-template-columns: minmax(0, 760fr) minmax(0, 400fr); margin-top: 20px; }
.next.half { grid-template-columns: repeat(2, minmax(0, 1fr)); }
.next.thirds { grid-template-columns: repeat(3, minmax(0, 1fr)); }
.next.thirds + .wide { margin-top: 24px; }
.bar-rows li { display: flex; flex-wrap: wrap; justify-content: space-between; column-gap: 12px; margin-top: 8px; font-size: 13px; overflow-wrap: anywhere; }
.bar-rows strong { font-weight: 620; }
.bar-rows svg { width: 100%; height: 16px; }
.bar-rows svg * { vector-effect: non-scaling-stroke; }
.harm-bar { fill: var(--harm); }
.next .pic { margin-block: 6px 4px; }
.next .legend + h2, .next .pic + h2 { margin-top: 10px; }
.next .pic + p, .next .legend + p { font-size: 12px; line-height: 17px; }
.next h2 span, .next h3 span { font-weight: 400; color: var(--soft); font-size: 12px; }
.count.plain { column-gap: 24px; }
.count.plain strong { font-weight: 620; }
.reasons li + li { margin-top: 4px; }
.reasons { overflow-wrap: anywhere; }
.grid { fill: none; stroke: var(--line); }
.zero { fill: none; stroke: var(--soft); }
.curve { fill: none; stroke: var(--work); stroke-width: 2; stroke-linejoin: round; stroke-linecap: round; }
.curve.light { stroke-width: 1.25; }
.curve.dotted { stroke-width: 1.5; stroke-dasharray: 0.5 4; }
.curve.plain { stroke: var(--soft); stroke-width: 1.25; }
.curve.dashed, .curve.offered { stroke: var(--soft); stroke-width: 1.5; stroke-dasharray: 5 4; stroke-linecap: butt; }
.curve.shed { stroke: var(--fault); stroke-width: 1.5; }
.curve.offered { stroke-dasharray: 4 2; }
.area { fill: color-mix(in srgb, var(--work) 24%, var(--bg)); }
.shortfall { fill: var(--soft); fill-opacity: 0.13; }
.band.fault { fill: var(--fault); fill-opacity: 0.13; }
.band.harmed { fill: var(--harm); fill-opacity: 0.11; }
.fault-ticks { stroke: var(--fault); }
.level { fill: none; stroke: var(--held); stroke-width: 1.25; }
.broken-dot { fill: var(--fault); stroke: var(--bg); }
.held-dot { fill: var(--held); stroke: var(--bg); }
h1.result { display: block; color: var(--ink); font-size: 27px; line-height: 33px; text-wrap: pretty; }
h1.result span { display: block; }
h1.several { max-width: none; font-size: 22px; line-height: 30px; overflow-wrap: anywhere; margin-bottom: 8px; }
h1.result + p { max-width: none; }
.count.totals { gap: 2px 24px; justify-content: start; }
.faults { margin-block: 4px 12px; }
.faults li { display: flex; justify-content: space-between; gap: 12px; font-size: 13px; line-height: 21px; border-bottom: 1px solid var(--line); overflow-wrap: anywhere; }
.faults strong { font-weight: 620; white-space: nowrap; }
.whisker { fill: none; stroke: var(--work); stroke-width: 2; }
.dot { fill: var(--work); stroke: var(--work); }
.open { fill: var(--bg); stroke: var(--work); stroke-width: 2; }
.pic .w { fill: var(--work); }
.pic .g { fill: var(--held); }
.pic .halo { stroke-width: 5px; }
.hover { fill: transparent; }
.hover:hover { fill: var(--ink); fill-opacity: 0.08; }
.legend li { display: inline-flex; align-items: center; gap: 6px; margin-inline-end: 14px; font-size: 12px; color: var(--soft); overflow-wrap: anywhere; }
#statuses tbody th { white-space: normal; overflow-wrap: anywhere; }
.next ul.legend:last-child { margin-bottom: 12px; }
.legend svg { flex: none; }
.pic.routes { max-width: 800px; }
.pic.percentiles { max-width: 460px; }
.part { fill: var(--work-tint); stroke: var(--work); }
.part.indexes { fill: var(--raised); }
.part.bloat { fill: var(--bg); stroke-dasharray: 3 3; }
.naive { stroke: var(--ink); stroke-width: 2; }
.stack { max-width: 780px; margin-top: 16px; }
.notes { margin-top: 12px; color: var(--soft); overflow-wrap: anywhere; }
.notes li + li { margin-top: 4px; }
.warn { color: var(--fault); }
td.n { white-space: nowrap; }
td strong { font-weight: 620; }
.wide table.fits:not(.small, .steps) { min-width: 0; }
.violation { margin-top: 24px; }
.violation > h3, .violation > p { overflow-wrap: anywhere; }
.violation .count { justify-content: start; }
.command { margin-top: 20px; }
.command h2, .command h3 { font-size: 14px; line-height: 20px; letter-spacing: 0; display: flex; gap: 12px; margin-bottom: 6px; }
@media (max-width: 1040px) {
h1 { -webkit-line-clamp: 6; }
.next.charts, .next.half, .next.thirds { grid-template-columns: minmax(0, 1fr); }
.pic.small { max-width: 460px; }
}
@media (max-width: 760px) {
h1.result { font-size: 23px; line-height: 28px; }
}
@media (min-width: 1041px) {
.legend.narrow { display: none; }
}
@media (forced-colors: active) {
.curve, .whisker, .zero, .open, .naive, .level { stroke: CanvasText !important; }
.dot, .harm-bar, .held-dot, .broken-dot { fill: CanvasText; }
.area, .shortfall { fill: none; }
}
`;
