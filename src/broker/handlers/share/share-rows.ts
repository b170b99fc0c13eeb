/** The API table rows for ShareFetch and ShareAcknowledge. */
import type { ApiRow } from '../../../network/server/handler.ts';
import type { BrokerServices } from '../../services.ts';
import { shareAcknowledgeRow } from './share-acknowledge.ts';
import { shareFetchRow } from './share-fetch.ts';

export function shareRows(services: BrokerServices): ApiRow[] {
  return [shareFetchRow(services), shareAcknowledgeRow(services)];
}
