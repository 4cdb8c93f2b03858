/**
 * Forces garbage collection. V8 lets a heap grow to several times its live size, so a soak test would otherwise need
 * more memory than a short load.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");

const collect = runInNewContext("gc") as () => void;
/**
 * The heap must grow by this much before the next collection, because a collection takes as long as judging a small
 * window.
 */
const GROWTH_BYTES_MIN = 32 * 1024 * 1024;
let liveBytes = 0;

/** Collects the garbage of the calling thread only, so the generator does not pause. */
export function collectGarbage(): void {
  if (usedBytes() - liveBytes < GROWTH_BYTES_MIN) return;
  collect();
  liveBytes = usedBytes();
}

function usedBytes(): number {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  return heap + buffers;
}
