/** Waits for requests of the user's clients. */
import { counted } from '../../../base/plural.ts';
import type { LoggedRequest, RequestSelector } from '../api/request-types.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import type { RequestLog } from '../requests/request-log.ts';

export function waitForRequests(
  nodes: TestNodes,
  log: RequestLog,
  selector: RequestSelector,
  count: number,
  timeoutMs: number | undefined,
): Promise<LoggedRequest[]> {
  const check = () => {
    const found = log.recent(selector).length;
    if (found >= count) return log.find(selector, found);
    return new NotYet(found === 0 ? log.seenText(selector) : `the log has ${found}`);
  };
  return nodes.until(`${counted(count, 'request')} with ${JSON.stringify(selector)}`, check, timeoutMs);
}
