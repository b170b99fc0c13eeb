/** SCRAM credentials: the broker describes them from its metadata and forwards changes to the controller. */
import type { ApiRow } from '../../network/server/handler.ts';
import { ALTER_USER_SCRAM_CREDENTIALS } from '../../shared-handlers/controller-apis.ts';
import { describeScramCredentialsRow } from '../../shared-handlers/describe-scram-credentials.ts';
import type { BrokerServices } from '../services.ts';
import { forwardedRow } from './forwarded.ts';

export function scramCredentialRows(services: BrokerServices): ApiRow[] {
  return [describeScramCredentialsRow(services), forwardedRow(services, ALTER_USER_SCRAM_CREDENTIALS)];
}
