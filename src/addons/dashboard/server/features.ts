/** The routes of all features. A feature is one line here, and its pages are listed in ui/features.ts. */

import { changeRoutes } from './changes/routes.ts';
import { accountRoutes } from './routes/accounts.ts';
import { alertChannelRoutes } from './routes/alert-channels.ts';
import { alertRoutes } from './routes/alerts.ts';
import { clientRoutes } from './routes/clients.ts';
import { configRoutes } from './routes/configs.ts';
import { connectorRoutes } from './routes/connectors.ts';
import { flowGraphRoute } from './routes/flow-graph.ts';
import { groupRoutes } from './routes/groups.ts';
import { historyRoutes } from './routes/history.ts';
import { messageRoutes } from './routes/messages.ts';
import { mirrorRoutes } from './routes/mirrors.ts';
import { nodeRoutes } from './routes/nodes.ts';
import { overviewRoutes } from './routes/overview.ts';
import { produceRoutes } from './routes/produce.ts';
import { schemaRoutes } from './routes/schemas.ts';
import { sessionRoutes } from './routes/session.ts';
import { signInRoutes } from './routes/sign-in.ts';
import { sqlRoutes } from './routes/sql.ts';
import { topicRoutes } from './routes/topics.ts';
import { transactionRoutes } from './routes/transactions.ts';

export const ROUTES = [
  ...clientRoutes,
  ...configRoutes,
  ...connectorRoutes,
  flowGraphRoute,
  ...groupRoutes,
  ...mirrorRoutes,
  ...nodeRoutes,
  ...overviewRoutes,
  ...topicRoutes,
  ...transactionRoutes,
  ...sessionRoutes,
  // Messages
  ...messageRoutes,
  ...produceRoutes,
  ...sqlRoutes,
  ...schemaRoutes,
  // History and alerts
  ...historyRoutes,
  ...alertRoutes,
  ...alertChannelRoutes,
  // Changes
  ...changeRoutes,
  // Access
  ...signInRoutes,
  ...accountRoutes,
] as const;
