/** Reads how much the Linux kernel holds for a server's sockets. */
import fs from 'node:fs';

/** Returns the unread and unacknowledged bytes of the IPv4 sockets with this local port. */
export function socketQueueBytes(port: number): number {
  const rows = fs.readFileSync('/proc/net/tcp', 'utf8').trim().split('\n').slice(1);
  return rows
    .map((row) => row.trim().split(/\s+/))
    .filter(([, local = '']) => Number.parseInt(local.slice(-4), 16) === port)
    .flatMap(([, , , , queues = '']) => queues.split(':'))
    .reduce((sum, bytes) => sum + Number.parseInt(bytes, 16), 0);
}
