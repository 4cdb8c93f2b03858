/** A proxy that records requests and responses in the same format as an imported HAR file or collection. */
import { headersOf as pairsIn, pairsOf } from "../../http/actions/request/exact-request.ts";
import { contentIn, contentOf } from "../../http/actions/request/request-content.ts";
import { type Around, Recorder } from "../record/recorder.ts";
import { headersOf, type Recorded, recorded } from "./recorded.ts";
import { uploadsIn } from "./uploads.ts";

/** A body larger than this is forwarded, but not recorded. */
const BODY_BYTES_MAX = 1024 * 1024;

export class RecordingProxy implements AsyncDisposable {
  readonly #recorder: Recorder;
  /** The requests in the order in which they began. An entry is null until its request ends. */
  readonly #all: readonly (Recorded | null)[];

  private constructor(recorder: Recorder, all: readonly (Recorded | null)[]) {
    this.#recorder = recorder;
    this.#all = all;
  }

  /** With `port` 0, any free port is used. */
  static async open(service: URL, port: number): Promise<RecordingProxy> {
    const all: (Recorded | null)[] = [];
    return new RecordingProxy(await Recorder.open(service, port, keepingIn(all), "linking"), all);
  }

  get url(): string {
    return this.#recorder.url.origin;
  }

  get silentMs(): number {
    return performance.now() - this.#recorder.activeAt;
  }

  get refusal(): string | undefined {
    return this.#recorder.limits.refusal;
  }

  get requests(): readonly Recorded[] {
    return this.#all.filter((one) => one !== null);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#recorder[Symbol.asyncDispose]();
  }
}

function keepingIn(all: (Recorded | null)[]): Around {
  return async (request, send) => {
    const [index, atMs, sent] = [all.push(null) - 1, Date.now(), contentOf(request).bytes];
    const problem = sent.length > BODY_BYTES_MAX ? `its body has more than ${BODY_BYTES_MAX} bytes` : undefined;
    await send((status, rawHeaders, body) => {
      const headers = headersOf(pairsOf(rawHeaders));
      all[index] = recorded({
        method: request.method,
        url: request.path,
        headers: pairsIn(request),
        body: textOf(sent),
        uploads: problem ? undefined : uploadsIn(sent, request.headers["content-type"]),
        reply: { status, headers, body: textOf(contentIn(body, headers["content-encoding"]).bytes) },
        problem,
        atMs,
      });
    });
  };
}

function textOf(body: Buffer): string {
  return body.length > BODY_BYTES_MAX ? "" : String(body);
}
