/** Access to node:diagnostics_channel, through which applications can observe the library. */
import type { Channel } from 'node:diagnostics_channel';

/** Returns the process-wide channel with this name. Publishing without subscribers costs only a check. */
export function diagnosticChannel(name: string): Pick<Channel, 'hasSubscribers' | 'publish'> {
  return process.getBuiltinModule('node:diagnostics_channel').channel(name);
}
