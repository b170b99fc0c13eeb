/** Tests an address by listening on it briefly. */
import type { Runtime } from '../runtime.ts';

/** Whether the address belongs to this host and nothing listens on it. */
export async function isFree(
  address: { readonly host: string; readonly port: number },
  { sockets }: Pick<Runtime, 'sockets'>,
): Promise<boolean> {
  try {
    const probe = await sockets.listen(address, (connection) => connection.destroy());
    await probe.close();
    return true;
  } catch {
    return false;
  }
}
