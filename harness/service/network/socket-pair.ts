/** Pipes two sockets to each other in both directions. */
import type { Socket } from "node:net";

export interface SocketPair {
  readonly from: Socket;
  readonly to: Socket;
  /** Stops forwarding. Both sockets stay open, and buffer incoming data until they are joined again. */
  part(): void;
}

/**
 * Pipes two sockets together, and passes on a close as a close and a reset as a reset. `isFile` means that `to` is a
 * Unix socket.
 */
export function join(from: Socket, to: Socket, isFile: boolean): SocketPair {
  const stops = [passOn(from, to, !isFile), passOn(to, from, true)];
  return { from, to, part: () => stops.forEach((stop) => void stop()) };
}

/** Whether both sockets are still fully open. */
export function isOpen({ from, to }: SocketPair): boolean {
  return [from, to].every(({ readable, writable }) => readable && writable);
}

function passOn(one: Socket, other: Socket, canReset: boolean): () => void {
  // Do not reset a socket that is closing. That fails, and then Node.js never exits.
  const onError = (): void => void (canReset && !other.writableEnded ? other.resetAndDestroy() : other.destroy());
  const onClose = (): void => {
    if (!other.writableEnded) other.destroy();
  };
  one.once("error", onError).once("close", onClose).pipe(other);
  return () => void one.off("error", onError).off("close", onClose).unpipe(other);
}
