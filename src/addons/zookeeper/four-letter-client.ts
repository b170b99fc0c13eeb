/** Sends a four-letter word to a client port. Both ZooKeeper and the controllers that replace it respond to those. */
import type { Address } from '../../network/address.ts';
import type { Runtime } from '../../runtime/runtime.ts';

const TIMEOUT_MS = 2_000;
const MAX_RESPONSE_LENGTH = 16_384;

/**
 * Returns the response, which is empty if the server is unreachable or does not know the word. Returns null if the
 * server accepted the connection but sent nothing in time.
 */
export async function sendFourLetterWord(
  { host, port }: Address,
  word: string,
  runtime: Runtime,
): Promise<string | null> {
  const connection = await runtime.sockets.connect({ host, port, timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  if (connection === undefined) return '';
  const ended = Promise.withResolvers<'late' | undefined>();
  const timer = runtime.timers.after(TIMEOUT_MS, () => ended.resolve('late'));
  let response = '';
  connection.onClose(() => ended.resolve(undefined));
  connection.onData((bytes) => {
    response += bytes.toString('latin1');
    if (response.length > MAX_RESPONSE_LENGTH) ended.resolve(undefined);
  });
  connection.write(Buffer.from(word));
  const isLate = (await ended.promise) === 'late';
  timer.cancel();
  connection.destroy();
  return isLate && response === '' ? null : response;
}

/** Whether a response to `envi` or `srvr` has the version of a kts controller. */
export function isFromKts(response: string): boolean {
  return /\d-kts-\d/.test(response);
}
