/** What passes between the supervisor and the process of an added broker. */

import type { MemoryBudget } from '../../../config/memory-budget.ts';

/** Set in the process of an added broker. */
export const ADDED_BROKER_VARIABLE: string = 'KTS_ADDED_BROKER';

/** How the node logs. Its added brokers do the same. */
export type LogStyle = 'file' | 'stdout' | 'warnings';

type Entries = readonly (readonly [string, string])[];

export interface BrokerSetup {
  readonly budget: MemoryBudget;
  readonly properties: Entries;
  readonly systemProperties: Entries;
  readonly extraHosts: Entries;
  readonly logStyle: LogStyle;
}

export type SupervisorRequest = ({ readonly type: 'start' } & BrokerSetup) | { readonly type: 'stop' };

export type BrokerReport =
  | { readonly state: 'loaded' | 'started' | 'stopping' }
  | { readonly state: 'failed'; readonly message: string; readonly hint?: string };
