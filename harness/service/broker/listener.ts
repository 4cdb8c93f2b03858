/** A proxy in front of the broker. It sees what is delivered to one replica, and how the replica handles it. */
import { once } from "node:events";
import { createConnection, createServer, type Server, type Socket } from "node:net";
import type { Address } from "../network/address.ts";
import { listenLocally, portOf } from "../network/port.ts";
import { readOrClose } from "../store-proxy/unreadable.ts";
import { DeliveryWatch, type OnDelivery } from "./delivery-watch.ts";
import { type Frame, FrameSplitter } from "./frames.ts";

/** Called for each connection. The returned function receives each frame that the client sends. */
type Follower = () => (frame: Frame) => void;

export class Listener implements AsyncDisposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #watches = new Set<DeliveryWatch>();

  private constructor(broker: Address, onDelivery: OnDelivery, follower?: Follower) {
    this.#server = createServer({ noDelay: true }, (consumer) => {
      const upstream = createConnection({ ...broker, noDelay: true });
      const watch = new DeliveryWatch(onDelivery, (bytes) => upstream.write(bytes));
      const follow = follower?.();
      this.#pass(upstream, consumer, (frame) => watch.fromBroker(frame));
      this.#pass(consumer, upstream, (frame) => {
        watch.fromConsumer(frame);
        follow?.(frame);
        return [frame];
      });
      this.#watches.add(watch);
      upstream.once("close", () => {
        this.#watches.delete(watch);
        watch.end();
      });
    });
  }

  static async open(broker: Address, onDelivery: OnDelivery, follower?: Follower): Promise<Listener> {
    const listener = new Listener(broker, onDelivery, follower);
    await listenLocally(listener.#server);
    return listener;
  }

  get isConsuming(): boolean {
    return [...this.#watches].some((watch) => watch.isConsuming);
  }

  get port(): number {
    return portOf(this.#server);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await once(this.#server.close(), "close");
  }

  /** Forwards frames from one socket to the other. `look` receives each frame, and returns the frames to forward. */
  #pass(from: Socket, to: Socket, look: (frame: Frame) => readonly Frame[]): void {
    const splitter = new FrameSplitter();
    this.#sockets.add(from);
    const pass = (chunk: Buffer): void => {
      const passed = [...splitter.add(chunk)].flatMap(look).map(({ bytes }) => bytes);
      if (passed.length === 0 || to.write(Buffer.concat(passed))) return;
      from.pause();
      to.once("drain", () => from.resume());
    };
    from.on("data", (chunk: Buffer) =>
      readOrClose(
        "the broker",
        () => pass(chunk),
        () => from.destroy(),
      ),
    );
    // Ignore errors, because a "close" event always follows.
    from.on("error", () => undefined);
    from.once("end", () => to.end());
    from.once("close", () => {
      this.#sockets.delete(from);
      to.destroy();
    });
  }
}
